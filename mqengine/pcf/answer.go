package pcf

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// Parameters of extended responses.
const (
	paramResponseSet int32 = 7003 // MQBACF_RESPONSE_SET: announces another set
	paramResponseID  int32 = 7004 // MQBACF_RESPONSE_ID: the set of this message
)

const (
	// compUnknown means that the command server could not determine the outcome of an Escape.
	compUnknown mqi.CompCode = -1 // MQCC_UNKNOWN
	// maxSets bounds the sets of one answer. A queue-sharing group has at most 32 members.
	maxSets = 256
)

// Answer collects the response messages of one command and converts them to the equivalent MQSC result. The
// zero value is ready to use.
type Answer struct {
	result mqsc.Result
	reason mqi.Reason // of the first failure
	sets   []responseSet

	inquiry *inquiry // of the last record
	text    string   // message text for the records of inquiry
}

// responseSet is a series of messages that are numbered from 1. A standard answer is one set.
// An extended answer of z/OS may have several, and each message may announce further ones.
type responseSet struct {
	id   string
	got  int
	last int // number of the last message; 0 until it arrives
}

func (s responseSet) incomplete() bool { return s.last <= 0 || s.got < s.last }

// Add adds the next response message and reports whether the answer is complete. Messages may be reordered on
// a channel, so the one marked Last need not arrive last.
func (a *Answer) Add(m *Message) (complete bool, err error) {
	var id []byte
	switch m.Type {
	case TypeResponse:
	case TypeXRMsg, TypeXRItem, TypeXRSummary:
		for i := range m.Params {
			switch p := &m.Params[i]; {
			case p.ID == paramResponseID:
				id = p.Bytes
			case p.ID == paramResponseSet && len(a.sets) <= maxSets:
				a.set(p.Bytes)
			}
		}
	default:
		return false, fmt.Errorf("%v: a response was expected", m)
	}
	set := a.set(id)
	if len(a.sets) > maxSets {
		return false, fmt.Errorf("%v: the answer has more than %d sets of responses", m, maxSets)
	}
	set.got++
	if m.Last {
		set.last = int(m.Sequence)
	}
	a.take(m)
	return !slices.ContainsFunc(a.sets, responseSet.incomplete), nil
}

// set finds a set, or adds it.
func (a *Answer) set(id []byte) *responseSet {
	for i := range a.sets {
		if a.sets[i].id == string(id) {
			return &a.sets[i]
		}
	}
	a.sets = append(a.sets, responseSet{id: string(id)})
	return &a.sets[len(a.sets)-1]
}

// Reason returns the reason code of the first failure, or MQRC_NONE. It returns the generic
// MQRCCF_COMMAND_FAILED only if no specific reason came with it.
func (a *Answer) Reason() mqi.Reason { return a.reason }

// Result returns the responses so far. If something failed, Failed is set and one
// response has the message for the reason; the records of other objects stay.
func (a *Answer) Result() mqsc.Result { return a.result }

func (a *Answer) take(m *Message) {
	if p := m.Find(paramEscapeText); p != nil {
		a.takeText(m, p.Text)
		return
	}
	q := inquiryByCommand(m.Command)
	if m.CompCode != mqi.MQCC_OK && m.CompCode != mqi.MQCC_WARNING {
		a.fail(m)
		return
	}
	if q == nil || len(m.Params) == 0 || m.Type == TypeXRMsg || m.Type == TypeXRSummary {
		return // only items describe objects
	}
	if q != a.inquiry {
		a.inquiry, a.text = q, mqi.AMQ(q.id)
	}
	if fields := q.fields(m); len(fields) > 0 {
		a.result.Responses = append(a.result.Responses, mqsc.Response{ID: q.id, Text: a.text, Fields: fields})
	}
}

// fail records a failure. MQ sends the cause first and then MQRCCF_COMMAND_FAILED.
func (a *Answer) fail(m *Message) {
	summary := m.Reason == mqi.MQRCCF_COMMAND_FAILED || m.Reason == mqi.MQRC_NONE
	if a.result.Failed && summary {
		return
	}
	if !a.result.Failed {
		a.reason = m.Reason
	}
	a.result.Failed = true
	id := MessageOf(m.Reason)
	text := mqi.AMQ(id, m.Reason.Error()+".")
	if id != "AMQ8404E" {
		text = strings.Join(strings.Fields(mqi.AMQ(id)), " ") // the reply does not name the object
	}
	a.result.Responses = append(a.result.Responses, mqsc.Response{ID: id, Text: text})
}

// takeText reads the text of a response to an Escape.
func (a *Answer) takeText(m *Message, text string) {
	responses := mqsc.ParseResponses(text)
	if m.CompCode == mqi.MQCC_FAILED || (m.CompCode == compUnknown && !confirms(responses)) {
		if a.reason == mqi.MQRC_NONE || a.reason == mqi.MQRCCF_COMMAND_FAILED {
			a.reason = cmp.Or(m.Reason, mqi.MQRCCF_COMMAND_FAILED)
		}
		a.result.Failed = true
	}
	if len(responses) == 0 && strings.TrimSpace(text) != "" {
		responses = []mqsc.Response{{Text: strings.TrimSpace(text)}}
	}
	a.result.Responses = append(a.result.Responses, responses...)
}

// confirms reports whether the text of an Escape response shows that the command succeeded. The severity
// alone is not enough, because syntax errors are also informational messages.
func confirms(responses []mqsc.Response) bool {
	return len(responses) > 0 && !slices.ContainsFunc(responses, func(r mqsc.Response) bool {
		return len(r.Fields) == 0 && (!strings.HasSuffix(r.ID, "I") || ReasonOf(r.ID) != mqi.MQRCCF_COMMAND_FAILED)
	})
}

func (q *inquiry) fields(m *Message) []mqsc.Field {
	fields, values := make([]mqsc.Field, 0, len(m.Params)), make([]string, len(m.Params))
	for i := range m.Params {
		p := &m.Params[i]
		switch a := q.byID[p.ID]; {
		case a != nil && p.Type == TypeString:
			values[i] = p.Text
			fields = append(fields, mqsc.Field{Key: a.keyword, Values: values[i : i+1 : i+1]})
		case a != nil && p.Type == TypeInteger && (a.form == formNumber || a.form == formWord):
			values[i] = a.word(p.Int)
			fields = append(fields, mqsc.Field{Key: a.keyword, Values: values[i : i+1 : i+1]})
		case a != nil:
			fields = append(fields, a.field(p, m.Type != TypeResponse))
		case p.ID == paramConnection && q.noun == "CONN":
			fields = append(fields, connectionFields(p.Bytes)...)
		case p.ID == paramInstanceType && q.noun == "CHSTATUS":
			if w, ok := instances.text(p.Int); ok {
				fields = append(fields, mqsc.Field{Key: w, Bare: true})
			}
		}
	}
	return fields
}
