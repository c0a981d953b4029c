package pcf

import (
	"strings"

	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// Responses converts the MQSC result of the command m to response messages, one per object. A failure adds a
// message with its cause, followed by MQRCCF_COMMAND_FAILED. Sequence and Last are set.
func Responses(m *Message, res mqsc.Result) []Message {
	q := inquiryByCommand(m.Command)
	var out []Message
	for _, r := range res.Responses {
		if len(r.Fields) > 0 && q != nil {
			out = append(out, Message{Params: q.params(r.Fields)})
		}
	}
	if q != nil && m.Command == q.namesCommand && len(out) > 0 {
		out = []Message{q.nameList(res)}
	}
	if res.Failed {
		out = append(out, Message{CompCode: mqi.MQCC_FAILED, Reason: q.reasonOf(res)}, Message{CompCode: mqi.MQCC_FAILED, Reason: mqi.MQRCCF_COMMAND_FAILED})
	}
	if len(out) == 0 {
		out = []Message{{}} // a command without data succeeded
	}
	for i := range out {
		out[i].Type, out[i].Command = TypeResponse, m.Command
		out[i].Sequence, out[i].Last = int32(i+1), i == len(out)-1
	}
	return out
}

// EscapeResponses returns the responses to an Escape, one per text. command is the number of the MQSC command,
// and reason is the cause of its failure, or MQRC_NONE.
func EscapeResponses(command int32, reason mqi.Reason, texts ...string) []Message {
	out := make([]Message, len(texts))
	for i, text := range texts {
		m := Escape(text)
		m.Type = TypeResponse
		m.Command = command
		m.Reason = reason
		if reason != mqi.MQRC_NONE {
			m.CompCode = mqi.MQCC_FAILED
		}
		m.Sequence, m.Last = int32(i+1), i == len(texts)-1
		out[i] = *m
	}
	return out
}

// Refusal returns the response to a command that was not carried out.
func Refusal(m *Message, reason mqi.Reason) Message {
	return Message{Type: TypeResponse, Command: m.Command, Sequence: 1, Last: true, CompCode: mqi.MQCC_FAILED, Reason: reason}
}

// reasonOf returns the reason code of the first failure message in res.
func (q *inquiry) reasonOf(res mqsc.Result) mqi.Reason {
	for _, r := range res.Responses {
		if len(r.Fields) > 0 || (r.ID == "AMQ8405I" && len(res.Responses) > 1) {
			continue // skip records, and the echo that precedes a syntax error
		}
		reason := ReasonOf(r.ID)
		if q != nil && reason == mqi.MQRC_UNKNOWN_OBJECT_NAME {
			return q.none
		}
		return reason
	}
	return mqi.MQRCCF_COMMAND_FAILED
}

func (q *inquiry) params(fields []mqsc.Field) []Param {
	params := make([]Param, 0, len(fields))
	conn := ""
	for _, f := range fields {
		keyword := f.Key
		if f.Bare {
			if v, ok := instances.value(keyword); ok && q.noun == "CHSTATUS" {
				params = append(params, Param{Type: TypeInteger, ID: paramInstanceType, Int: v})
				continue
			}
			if len(keyword) > 2 && keyword[:2] == "NO" && q.byKeyword[keyword] == nil {
				keyword = keyword[2:]
			}
		}
		if q.noun == "CHSTATUS" && keyword == "MAXMSGL" { // only z/OS reports it
			continue
		}
		if q.noun == "QMSTATUS" && strings.HasSuffix(keyword, "FSUSE") { // PCF has them from 9.3.2, beyond our CMDLEVEL
			continue
		}
		if q.noun == "CONN" && f.Key == "CONN" {
			conn = f.Values[0]
			continue
		}
		if q.noun == "CONN" && f.Key == "EXTCONN" {
			id, _ := connectionID(f.Values[0], conn)
			params = append(params, Param{Type: TypeByteString, ID: paramConnection, Bytes: id})
			continue
		}
		if a := q.byKeyword[keyword]; a != nil {
			if p, ok := a.param(f); ok {
				params = append(params, p)
			}
		}
	}
	return params
}

// nameList returns the response to Inquire Names, with all names in one message.
func (q *inquiry) nameList(res mqsc.Result) Message {
	names, types := Param{Type: TypeStringList, ID: q.names, Width: q.byID[q.name].width}, Param{Type: TypeIntegerList, ID: q.types}
	for _, r := range res.Responses {
		for _, f := range r.Fields {
			a := q.byKeyword[f.Key]
			switch {
			case a == nil || len(f.Values) != 1:
			case a.id == q.name:
				names.Texts = append(names.Texts, f.Values[0])
			case f.Key == "TYPE" || f.Key == "CHLTYPE":
				v, _ := a.words.value(f.Values[0])
				types.Ints = append(types.Ints, v)
			}
		}
	}
	if q.types == 0 {
		return Message{Params: []Param{names}}
	}
	return Message{Params: []Param{names, types}}
}
