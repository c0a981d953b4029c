package pcf

import (
	"encoding/binary"
	"strconv"
	"testing"

	"github.com/situationd/situationd/mqengine/mqi"
)

func inSet(id string, kind, sequence int32, last bool, params ...Param) Message {
	return Message{Type: kind, Command: 13, Sequence: sequence, Last: last, Params: append(params, Param{Type: TypeByteString, ID: paramResponseID, Bytes: []byte(id)})}
}

// On z/OS an answer is complete only when all its sets are, and only TypeXRItem messages describe objects.
func TestAnswer_SeveralSets_EndsWithTheLastOfAll(t *testing.T) {
	t.Parallel()
	announce := func(id string) Param { return Param{Type: TypeByteString, ID: paramResponseSet, Bytes: []byte(id)} }
	queue := func(name string) Param { return Param{Type: TypeString, ID: paramQueueName, Text: name} }
	res := transport(t, []Message{
		inSet("first", TypeXRMsg, 1, true, announce("B"), announce("C"), queue("NO.ITEM")),
		inSet("C", TypeXRItem, 1, true, queue("Q1")),
		inSet("B", TypeXRSummary, 2, true),
		inSet("B", TypeXRItem, 1, false, queue("Q2")),
	})
	if res.Failed || len(res.Responses) != 2 || res.Responses[1].Value("QUEUE") != "Q2" {
		t.Errorf("%+v", res)
	}
}

func TestAnswer_EndlessSets_AreAnError(t *testing.T) {
	t.Parallel()
	var a Answer
	for i := range maxSets + 1 {
		m := inSet(strconv.Itoa(i), TypeXRMsg, 1, false)
		if _, err := a.Add(&m); (err != nil) != (i == maxSets) {
			t.Fatalf("set %d: %v", i+1, err)
		}
	}
}

func TestAnswer_EscapeOfUnknownOutcome_IsJudgedByItsText(t *testing.T) {
	t.Parallel()
	for text, failed := range map[string]bool{
		"AMQ8008I: IBM MQ queue changed.": false, "AMQ8135E: Not authorized.": true, "AMQ8405I: Syntax error detected.": true, "?": true, "": true,
	} {
		messages := EscapeResponses(8, mqi.MQRC_NONE, text)
		messages[0].CompCode = compUnknown
		if res := transport(t, messages); res.Failed != failed {
			t.Errorf("%q: %+v", text, res)
		}
	}
}

func TestAppend_VersionFitsTheParameters(t *testing.T) {
	t.Parallel()
	for kind, want := range map[int32]uint32{TypeString: 1, TypeByteString: 2, TypeIntegerFilter: 3, TypeStringFilter: 3, TypeGroup: 3} {
		m := Message{Type: TypeCommand, Params: []Param{{Type: kind}}}
		if got := binary.LittleEndian.Uint32(m.Append(nil)[8:]); got != want {
			t.Errorf("a parameter of type %d: version %d, want %d", kind, got, want)
		}
	}
}

func TestDecode_TextEndsAtANul(t *testing.T) {
	t.Parallel()
	m := Message{Type: TypeResponse, Params: []Param{{Type: TypeString, ID: paramQueueName, Text: "APP.IN \x00left over", Width: nameWidth}}}
	if got, err := Decode(m.Append(nil), EncodingNative); err != nil || got.Params[0].Text != "APP.IN" {
		t.Errorf("%+v, %v", got.Params, err)
	}
}
