package pcf

import (
	"encoding/hex"
	"slices"
	"strings"

	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// EscapeText returns the MQSC command in an Escape. ok is false for any other command.
func (m *Message) EscapeText() (text string, ok bool, err error) {
	if m.Command != CommandEscape {
		return "", false, nil
	}
	kind, p := m.Find(paramEscapeType), m.Find(paramEscapeText)
	switch {
	case kind == nil || p == nil:
		return "", true, fault(ReasonTooFew, "an Escape has a type and a text")
	case kind.Int != escapeMQSC:
		return "", true, fault(ReasonEscapeType, "escape type %d; MQSC is %d", kind.Int, escapeMQSC)
	}
	return p.Text, true, nil
}

// ResponseText returns the text of a response to an Escape. For a failure without text, it returns a message
// with the reason code.
func (m *Message) ResponseText() string {
	if p := m.Find(paramEscapeText); p != nil {
		return p.Text
	}
	if m.CompCode != mqi.MQCC_FAILED {
		return ""
	}
	return "AMQ8404E: " + mqi.AMQ("AMQ8404E", m.Reason.Error()+".") + "\n"
}

// Command returns the MQSC equivalent of a message, for the embedded queue manager. An inquiry omits the
// attributes that this queue manager lacks. Any error is an *mqi.Error with the reason code for the reply.
func Command(m *Message) (*mqsc.Command, error) {
	for i := range actions {
		if actions[i].command == m.Command {
			return actions[i].mqsc(m)
		}
	}
	q := inquiryByCommand(m.Command)
	if q == nil {
		return nil, fault(ReasonCommand, "command %d is not known here; an Escape (%d) carries any MQSC command", m.Command, CommandEscape)
	}
	cmd := &mqsc.Command{Verb: "DISPLAY", Noun: q.noun}
	if q.noun == "CONN" {
		cmd.Name = "*"
	}
	cmd.All = m.Command == q.command && m.Find(q.list) == nil
	for i := range m.Params {
		if err := q.apply(cmd, &m.Params[i]); err != nil {
			return nil, err
		}
	}
	if cmd.Name == "" && q.name != 0 {
		if q.noun != "LSSTATUS" && q.noun != "LISTENER" && m.Command != q.namesCommand {
			return nil, fault(ReasonTooFew, "DISPLAY %s needs a name", q.noun)
		}
		cmd.Name = "*"
	}
	return checked(cmd)
}

// apply puts one parameter of an inquiry into the DISPLAY command.
func (q *inquiry) apply(cmd *mqsc.Command, p *Param) error {
	switch {
	case p.ID == q.name && p.Type == TypeString:
		cmd.Name = p.Text
	case p.ID == q.list && p.Type == TypeIntegerList:
		q.show(cmd, p.Ints)
	case p.Type == TypeIntegerFilter || p.Type == TypeStringFilter:
		return q.where(cmd, p)
	case p.ID == paramClusterInfo && q.noun == "QUEUE":
		cmd.Params = append(cmd.Params, mqsc.Param{Keyword: "CLUSINFO"})
	case p.ID == paramConnection && q.noun == "CONN" && len(p.Bytes) == connectionLength:
		text := strings.ToUpper(hex.EncodeToString(p.Bytes))
		cmd.Name = text[2*extConnLength:]
		cmd.Params = append(cmd.Params, mqsc.Param{Keyword: "EXTCONN", Values: []string{text[:2*extConnLength]}})
	case p.ID == paramInstanceType && q.noun == "CHSTATUS":
		w, ok := instances.text(p.Int)
		if !ok {
			return fault(reasonInstanceType, "%d is no type of channel status", p.Int)
		}
		cmd.Params = append(cmd.Params, mqsc.Param{Keyword: w})
	default:
		return q.narrow(cmd, p)
	}
	return nil
}

// show adds the requested attributes to the DISPLAY command.
func (q *inquiry) show(cmd *mqsc.Command, ids []int64) {
	for _, id := range ids {
		if id == int64(paramAll) {
			cmd.All = true
			return
		}
		if a := q.byID[int32(id)]; a != nil && q.has(a.keyword) && !slices.Contains(cmd.Show, a.keyword) && !q.isKey(a.keyword) {
			cmd.Show = append(cmd.Show, a.keyword)
		}
	}
}

// narrow applies a parameter that narrows the selection. It ignores those that the embedded queue manager
// lacks, which select members on z/OS.
func (q *inquiry) narrow(cmd *mqsc.Command, p *Param) error {
	for _, a := range slices.Concat(q.selectors, q.attrs) {
		if a.id != p.ID || !slices.Contains(q.narrowing(), a.keyword) {
			continue
		}
		f := a.field(p, false)
		if len(f.Values) == 1 && f.Values[0] != "" && f.Values[0] != "*" {
			cmd.Params = append(cmd.Params, mqsc.Param{Keyword: a.keyword, Values: f.Values})
		}
		return nil
	}
	return nil
}

// narrowing returns the keywords that this DISPLAY accepts with a value.
func (q *inquiry) narrowing() []string {
	switch q.noun {
	case "QUEUE":
		return []string{"TYPE", "CLUSTER", "CLUSNL"}
	case "QSTATUS":
		return []string{"TYPE", "OPENTYPE"}
	case "CHANNEL":
		return []string{"CHLTYPE"}
	case "CHSTATUS":
		return []string{"CONNAME", "XMITQ"}
	case "CLUSQMGR":
		return []string{"CHANNEL", "CLUSTER"}
	case "CONN":
		return []string{"TYPE"}
	}
	return nil
}

func (q *inquiry) where(cmd *mqsc.Command, p *Param) error {
	op, known := operators.text(int64(p.Operator))
	a := q.byID[p.ID]
	if !known || a == nil || !q.has(a.keyword) {
		return fault(reasonFilter, "filter of parameter %d with operator %d", p.ID, p.Operator)
	}
	value := p.Text
	if p.Type == TypeIntegerFilter {
		value = a.word(p.Int)
		if a.form == formFlag {
			value, _ = noYes.text(min(p.Int, 1))
		}
	}
	cmd.Where = &mqsc.Where{Keyword: a.keyword, Op: op, Value: value}
	return nil
}

// has reports whether the embedded queue manager can show the attribute.
func (q *inquiry) has(keyword string) bool {
	for _, k := range q.kinds {
		if k.Attr(keyword) != nil {
			return true
		}
	}
	for _, v := range q.views {
		if v.Attr(keyword) != nil {
			return true
		}
	}
	return false
}

// isKey reports whether the attribute is a key, which is always shown.
func (q *inquiry) isKey(keyword string) bool {
	for _, v := range q.views {
		if a := v.Attr(keyword); a != nil {
			return a.Key
		}
	}
	return len(q.kinds) > 0 && q.kinds[0].Attr(keyword) != nil && q.kinds[0].Attr(keyword).Key
}
