package clusterfile

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/situationd/situationd/ibmmq"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/mqengine/object"
)

// Script is the text of a file of MQSC.
type Script struct {
	Name string
	Text []byte
}

// wanted is an object as the file defines it.
type wanted struct {
	cmd    *mqsc.Command // DEFINE, or ALTER for an object that always exists
	object *object.Object
}

// Plan has the definitions that one member should have.
type Plan struct {
	member *Member
	file   *File
	want   []*wanted
	// Once counts the commands that run only when a member is created: everything but DEFINE and ALTER.
	Once int
}

// NewPlan reads the definitions of a member. An error names the file and the line.
func (f *File) NewPlan(m *Member, scripts []Script) (*Plan, error) {
	p := &Plan{member: m, file: f}
	own := Script{Name: "the definitions of " + m.Name, Text: []byte(strings.Join(f.Definitions(m), "\n"))}
	for _, s := range append([]Script{own}, scripts...) {
		if err := p.read(s); err != nil {
			return nil, err
		}
	}
	return p, nil
}

func (p *Plan) read(s Script) error {
	reader := mqsc.NewReader(bytes.NewReader(s.Text))
	for {
		item, err := reader.Next()
		switch {
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			return fmt.Errorf("%s: %w", s.Name, err)
		case item.End:
			return nil
		case item.Err != nil:
			return fmt.Errorf("%s:%d: %w", s.Name, item.Line, item.Err)
		case item.Text == "":
			continue
		}
		text := strings.ReplaceAll(item.Text, "+QMNAME+", p.member.Name)
		cmd, err := mqsc.ParseCommand(text)
		if err != nil {
			return fmt.Errorf("%s:%d: %w", s.Name, item.Line, err)
		}
		if err := p.add(cmd); err != nil {
			return fmt.Errorf("%s:%d: %w", s.Name, item.Line, err)
		}
	}
}

// add merges a command with those before it for the same object.
func (p *Plan) add(cmd *mqsc.Command) error {
	if cmd.Verb == "DELETE" {
		p.want = slices.DeleteFunc(p.want, func(w *wanted) bool { return w.cmd.Noun == cmd.Noun && w.cmd.Name == cmd.Name })
	}
	setsAttributes := cmd.Verb == "DEFINE" || cmd.Verb == "ALTER"
	if !setsAttributes || cmd.Kind == object.KindNone || cmd.Absent != "" {
		p.Once++
		return nil
	}
	at := slices.IndexFunc(p.want, func(w *wanted) bool { return w.cmd.Noun == cmd.Noun && w.cmd.Name == cmd.Name })
	if at < 0 {
		p.want = append(p.want, &wanted{cmd: cmd, object: object.New(cmd.Kind, cmd.Name)})
		at = len(p.want) - 1
	} else {
		old := p.want[at].cmd
		merged := *old
		merged.Params = slices.Clone(old.Params)
		for _, param := range cmd.Params {
			i := slices.IndexFunc(merged.Params, func(o mqsc.Param) bool { return positive(o.Keyword) == positive(param.Keyword) })
			if i < 0 {
				merged.Params = append(merged.Params, param)
			} else {
				merged.Params[i] = param
			}
		}
		p.want[at].cmd = &merged
	}
	return cmd.Apply(p.want[at].object)
}

// positive maps NOTRIGGER to TRIGGER, since both set one attribute.
func positive(keyword string) string {
	switch keyword {
	case "NOTRIGGER", "NOSHARE", "NOHARDENBO":
		return keyword[2:]
	}
	return keyword
}

// Questions returns the commands whose results Changes needs, in that order.
func (p *Plan) Questions() []*mqsc.Command {
	out := []*mqsc.Command{display("QMGR", "", "REPOS"), display("CLUSQMGR", "*", "CLUSTER"), display("QLOCAL", "*", "CLUSTER")}
	for _, w := range p.want {
		out = append(out, display(w.cmd.Noun, w.cmd.Name))
	}
	return out
}

// display returns a DISPLAY command for the given attributes, or for all if none is given.
func display(noun, name string, show ...string) *mqsc.Command {
	c := &mqsc.Command{Verb: "DISPLAY", Noun: noun, Name: name, Show: show, All: len(show) == 0}
	c.Text = c.String()
	return c
}

// Change is one difference between a member and the file.
type Change struct {
	QMgr   string `json:"qmgr"`
	Object string `json:"object"` // QLOCAL(DCQ1)
	// Command makes the member match the file. It is blank if the difference is only reported.
	Command string `json:"command"`
	// Text describes the difference, or the reason for leaving it.
	Text string `json:"text"`
}

// levers are the attributes that the watchdog and operators change at run time.
var levers = []string{"PUT", "GET", "CLWLRANK", "CLWLPRTY", "CLWLUSEQ"}

// Changes compares the answers to Questions with the file.
func (p *Plan) Changes(results []mqsc.Result) ([]Change, error) {
	const before = 3 // questions about the whole member
	if len(results) != len(p.want)+before {
		return nil, fmt.Errorf("%s gave %d answers to %d questions", p.member.Name, len(results), len(p.want)+before)
	}
	for i, cmd := range p.Questions()[before:] {
		// A refused DISPLAY does not mean that the object is missing, so it must not lead to a DEFINE.
		if r := ibmmq.RefusalOf(p.member.Name, cmd, results[before+i]); r != nil && r.Reason != mqi.MQRCCF_COMMAND_FAILED {
			return nil, r
		}
	}
	var out []Change
	self := records(results[0])
	if len(self) != 1 {
		return nil, fmt.Errorf("%s does not show its own attributes", p.member.Name)
	}
	if !p.member.Full && valueOf(self[0], "REPOS") == p.file.Cluster {
		out = append(out, p.change("QMGR", "ALTER QMGR REPOS(' ')", "it is a full repository, but the file defines it as a partial one"))
	}
	for i, w := range p.want {
		out = append(out, p.compare(w, records(results[i+before]))...)
	}
	return append(out, p.unlisted(records(results[1]), records(results[2]))...), nil
}

func (p *Plan) change(object, command, text string) Change {
	return Change{QMgr: p.member.Name, Object: object, Command: command, Text: text}
}

func (p *Plan) compare(w *wanted, is [][]mqsc.Field) []Change {
	name := w.cmd.Noun
	if w.cmd.Name != "" {
		name += "(" + w.cmd.Name + ")"
	}
	if len(is) == 0 {
		define := *w.cmd
		define.Verb = "DEFINE"
		return []Change{p.change(name, define.String(), "it is missing")}
	}
	alter := mqsc.Command{Verb: "ALTER", Noun: w.cmd.Noun, Kind: w.cmd.Kind, Name: w.cmd.Name}
	var was []string
	var out []Change
	for _, param := range w.cmd.Params {
		if param.Keyword == "CHLTYPE" {
			alter.Params = append(alter.Params, param)
			continue
		}
		want := mqsc.FieldOf(w.object, positive(param.Keyword))
		found := fieldOf(is[0], want.Key)
		switch {
		case found == nil || same(*found, want):
		case slices.Contains(levers, want.Key):
			out = append(out, p.change(name, "", fmt.Sprintf("it has %s, the file says %s; reload does not change this attribute, because a rule or an operator may have set it", found, want)))
		default:
			alter.Params = append(alter.Params, param)
			was = append(was, found.String())
		}
	}
	if len(was) > 0 {
		out = append(out, p.change(name, alter.String(), "it has "+strings.Join(was, " ")))
	}
	return out
}

// unlisted reports cluster objects that are not in the file. They may have a purpose, so none is deleted.
func (p *Plan) unlisted(members, queues [][]mqsc.Field) []Change {
	var out []Change
	for _, m := range members {
		name := valueOf(m, "CLUSQMGR")
		_, unmet := ibmmq.UnmetAddress(name)
		if valueOf(m, "CLUSTER") == p.file.Cluster && p.file.Member(name) == nil && !unmet && p.member.Full {
			out = append(out, p.change("CLUSQMGR("+name+")", "", "it is in the cluster, and not in the file"))
		}
	}
	for _, q := range queues {
		name := valueOf(q, "QUEUE")
		known := slices.ContainsFunc(p.want, func(w *wanted) bool { return w.cmd.Kind.IsQueue() && w.cmd.Name == name })
		if valueOf(q, "CLUSTER") == p.file.Cluster && !known {
			out = append(out, p.change("QLOCAL("+name+")", "", "it is in the cluster, and not in the file"))
		}
	}
	return out
}

func records(r mqsc.Result) [][]mqsc.Field {
	var out [][]mqsc.Field
	for i := range r.Responses {
		if len(r.Responses[i].Fields) > 0 {
			out = append(out, r.Responses[i].Fields)
		}
	}
	return out
}

func fieldOf(fields []mqsc.Field, key string) *mqsc.Field {
	for i := range fields {
		if positive(fields[i].Key) == positive(key) {
			return &fields[i]
		}
	}
	return nil
}

func valueOf(fields []mqsc.Field, key string) string {
	if f := fieldOf(fields, key); f != nil {
		return strings.TrimSpace(strings.Join(f.Values, ","))
	}
	return ""
}

// same compares two fields, ignoring the blanks with which a reply pads values.
func same(a, b mqsc.Field) bool {
	text := func(f mqsc.Field) string { return f.Key + "(" + strings.TrimSpace(strings.Join(f.Values, ",")) + ")" }
	return text(a) == text(b)
}
