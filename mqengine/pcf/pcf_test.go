package pcf

import (
	"encoding/binary"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
)

func parse(t *testing.T, text string) *mqsc.Command {
	t.Helper()
	cmd, bad := mqsc.Parse(text)
	if bad != nil {
		t.Fatal(bad)
	}
	return cmd
}

// expectRoundTrip encodes a result as response messages, decodes them and expects the same result.
func expectRoundTrip(t *testing.T, command int32, res mqsc.Result) {
	t.Helper()
	got := transport(t, Responses(&Message{Command: command}, res))
	if d := cmp.Diff(res, got); d != "" {
		t.Errorf("command %d (-sent +received):\n%s", command, d)
	}
}

func transport(t *testing.T, messages []Message) mqsc.Result {
	t.Helper()
	var a Answer
	for i := range messages {
		m, err := Decode(messages[i].Append(nil), EncodingNative)
		if err != nil {
			t.Fatal(err)
		}
		complete, err := a.Add(m)
		if err != nil || complete != (i == len(messages)-1) {
			t.Fatalf("message %d of %d: complete %t, %v", i+1, len(messages), complete, err)
		}
	}
	return a.Result()
}

// The expected bytes follow the structures in cmqcfc.h.
func TestLayout(t *testing.T) {
	t.Parallel()
	cmd := parse(t, "DISPLAY QSTATUS(APP.*) TYPE(QUEUE) CURDEPTH IPPROCS WHERE(CURDEPTH GT 5)")
	m, err := Inquiry(cmd)
	if err != nil {
		t.Fatal(err)
	}
	want := longs(nil, 16, 36, 3, 41, 1, 1, 0, 0, 4)
	want = append(longs(want, 4, 28, 2016, 0, 5), "APP.*   "...)
	want = longs(want, 3, 16, 1103, 1105, 13, 20, 3, 4, 5, 5, 24, 1026, 2, 3, 17)
	if d := cmp.Diff(want, m.Append(nil)); d != "" {
		t.Errorf("(-want +got):\n%s", d)
	}
}

// The pulse is an Inquire Queue Status (41) with an integer filter (13): MQIA_OPEN_INPUT_COUNT (17), MQCFOP_EQUAL (2), 0.
func TestLayout_Pulse(t *testing.T) {
	t.Parallel()
	m, err := Inquiry(parse(t, "DISPLAY QSTATUS(APP.*) CURDEPTH LPUTTIME LGETTIME WHERE(IPPROCS EQ 0)"))
	if err != nil {
		t.Fatal(err)
	}
	want := longs(nil, 16, 36, 3, 41, 1, 1, 0, 0, 3)
	want = append(longs(want, 4, 28, 2016, 0, 5), "APP.*   "...)
	want = longs(want, 13, 20, 17, 2, 0, 5, 28, 1026, 3, 3, 3129, 3131)
	if d := cmp.Diff(want, m.Append(nil)); d != "" {
		t.Errorf("(-want +got):\n%s", d)
	}
}

// bigEndian swaps the byte order of every MQLONG. It works only for messages without text.
func bigEndian(b []byte) []byte {
	out := make([]byte, 0, len(b))
	for ; len(b) >= 4; b = b[4:] {
		out = binary.BigEndian.AppendUint32(out, binary.LittleEndian.Uint32(b))
	}
	return out
}

func TestBigEndian(t *testing.T) {
	t.Parallel()
	m := Message{Type: TypeResponse, Command: 41, Sequence: 1, Last: true, Params: []Param{
		{Type: TypeInteger, ID: 3, Int: 7}, {Type: TypeIntegerList, ID: 1226, Ints: []int64{-1, -1}},
	}}
	got, err := Decode(bigEndian(m.Append(nil)), 273)
	if err != nil {
		t.Fatal(err)
	}
	if d := cmp.Diff(&m, got); d != "" {
		t.Error(d)
	}
}

func TestStatusRoundTrip(t *testing.T) {
	t.Parallel()
	field := func(key string, values ...string) mqsc.Field { return mqsc.Field{Key: key, Values: values} }
	for command, fields := range map[int32][]mqsc.Field{
		41: {field("QUEUE", "APP.IN"), field("TYPE", "QUEUE"), field("CURDEPTH", "12"), field("MSGAGE", ""), field("QTIME", "", ""), field("UNCOM", "NO"), field("MONQ", "OFF"), field("LGETDATE", "")},
		42: {field("CHANNEL", "TO.QM1"), field("CHLTYPE", "CLUSSDR"), {Key: "CURRENT", Bare: true}, field("STATUS", "RUNNING"), field("SUBSTATE", "MQGET"), field("NETTIME", "1", "2"), field("BYTSSENT", "98765432109"), field("COMPHDR", "NONE", "NONE")},
		85: {field("CONN", "0000000000000007"), field("EXTCONN", "414D5143514D31202020202020202020"), field("TYPE", "HANDLE"), field("OPENOPTS", "MQOO_INPUT_SHARED,MQOO_FAIL_IF_QUIESCING")},
	} {
		q := inquiryByCommand(command)
		expectRoundTrip(t, command, mqsc.Result{Responses: []mqsc.Response{{ID: q.id, Text: mqi.AMQ(q.id), Fields: fields}}})
	}
}

func TestInquiriesAndCommands(t *testing.T) {
	t.Parallel()
	for _, text := range []string{
		"DISPLAY QUEUE(APP.*) CURDEPTH IPPROCS PUT",
		"DISPLAY QUEUE(APP.*) TYPE(QLOCAL) ALL",
		"DISPLAY QUEUE(*) TYPE(QCLUSTER) CLUSTER(C1) CLUSQMGR PUT",
		"DISPLAY QUEUE(*) CLUSINFO CLUSQMGR",
		"DISPLAY QUEUE('lower.q') ALL",
		"DISPLAY QUEUE(*) DESCR WHERE(TRIGGER EQ YES)",
		"DISPLAY QUEUE(*) DESCR WHERE(PUT EQ DISABLED)",
		"DISPLAY QUEUE(*) DESCR WHERE(DESCR LK 'bill*')",
		"DISPLAY QSTATUS(APP.IN) TYPE(HANDLE) OPENTYPE(INPUT) ALL",
		"DISPLAY CLUSQMGR(*) CLUSTER(C1) SUSPEND STATUS",
		"DISPLAY CHANNEL(*) CHLTYPE(CLUSRCVR) CONNAME",
		"DISPLAY CHSTATUS(*) CURRENT MSGS",
		"DISPLAY CHSTATUS(TO.QM1) SAVED ALL",
		"DISPLAY QMGR QMID DEADQ",
		"DISPLAY QMSTATUS ALL",
		"DISPLAY CONN(*) TYPE(ALL) APPLTAG",
		"DISPLAY CONN(0000000000000007) EXTCONN(414D5143514D31202020202020202020) ALL",
		"DISPLAY NAMELIST(*) NAMES",
		"DISPLAY PROCESS(*) APPLICID",
		"DISPLAY LISTENER(*) PORT",
		"DISPLAY LSSTATUS(*) PORT",
	} {
		want := parse(t, text)
		m, err := Inquiry(want)
		if err != nil {
			t.Errorf("%s: %v", text, err)
			continue
		}
		read, err := Decode(m.Append(nil), EncodingNative)
		if err != nil {
			t.Fatal(err)
		}
		got, err := Command(read)
		if err != nil {
			t.Errorf("%s: %v", text, err)
			continue
		}
		if got.String() != want.String() {
			t.Errorf("%s came back as %s", want, got)
		}
	}
}

func TestActions(t *testing.T) {
	t.Parallel()
	str := func(id int32, s string) Param { return Param{Type: TypeString, ID: id, Text: s} }
	num := func(id int32, v int64) Param { return Param{Type: TypeInteger, ID: id, Int: v} }
	for want, m := range map[string]Message{
		"DEFINE QLOCAL(A) MAXDEPTH(7) DESCR('two words') TRIGGER REPLACE": {Command: 11, Params: []Param{
			str(2016, "A"), num(20, 1), num(15, 7), str(2013, "two words"), num(24, 1), num(1006, 1)}},
		"ALTER QALIAS(A) PUT(DISABLED) FORCE":                     {Command: 8, Params: []Param{str(2016, "A"), num(20, 3), num(10, 1), num(1005, 1)}},
		"DELETE QLOCAL(A) PURGE":                                  {Command: 12, Params: []Param{str(2016, "A"), num(1007, 1)}},
		"CLEAR QLOCAL(A)":                                         {Command: 9, Params: []Param{str(2016, "A")}},
		"ALTER CHANNEL(C) CHLTYPE(CLUSRCVR) CLWLRANK(3)":          {Command: 21, Params: []Param{str(3501, "C"), num(1511, 8), num(1577, 3)}},
		"STOP CHANNEL(C) MODE(FORCE) STATUS(INACTIVE)":            {Command: 29, Params: []Param{str(3501, "C"), num(1008, 0), num(1527, 0)}},
		"START CHANNEL(C)":                                        {Command: 28, Params: []Param{str(3501, "C")}},
		"SUSPEND QMGR CLUSTER(C1)":                                {Command: 72, Params: []Param{str(2029, "C1")}},
		"REFRESH CLUSTER(C1) REPOS(YES)":                          {Command: 73, Params: []Param{str(2029, "C1"), num(1095, 1)}},
		"ALTER NAMELIST(N) NAMES(A,B)":                            {Command: 32, Params: []Param{str(2010, "N"), {Type: TypeStringList, ID: 2020, Texts: []string{"A", "B"}}}},
		"PING QMGR":                                               {Command: 40},
		"STOP CONN(0000000000000007)":                             {Command: 86, Params: []Param{{Type: TypeByteString, ID: 7006, Bytes: append(make([]byte, 23), 7)}}},
		"RESET CLUSTER(C1) ACTION(FORCEREMOVE) QMNAME(QM1)":       {Command: 74, Params: []Param{str(2029, "C1"), num(1086, 1), str(2015, "QM1")}},
		"DEFINE LISTENER(L) TRPTYPE(TCP) PORT(1415)":              {Command: 95, Params: []Param{str(3554, "L"), num(1501, 2), num(1522, 1415)}},
		"ALTER QMGR DEADQ(DLQ) MONQ(MEDIUM)":                      {Command: 1, Params: []Param{str(2006, "DLQ"), num(123, 33)}},
		"DEFINE CHANNEL(C) CHLTYPE(SDR) CONNAME('h(1)') XMITQ(X)": {Command: 23, Params: []Param{str(3501, "C"), num(1511, 1), str(3506, "h(1)"), str(3505, "X")}},
	} {
		cmd, err := Command(&m)
		if err != nil || cmd.String() != want {
			t.Errorf("%s: got %v, %v", want, cmd, err)
			continue
		}
		if got := CommandID(cmd); got != m.Command {
			t.Errorf("%s: command %d, want %d", want, got, m.Command)
		}
	}
	for reason, m := range map[mqi.Reason]Message{
		ReasonCommand:      {Command: 4000},
		ReasonIntegerParam: {Command: 8, Params: []Param{str(2016, "A"), num(31000, 1)}},
		3229:               {Command: 8, Params: []Param{str(2016, "A"), num(15, -7)}},
		ReasonTooFew:       {Command: 13},
		2152:               {Command: 13, Params: []Param{str(2016, "A B")}},
	} {
		if cmd, err := Command(&m); mqi.ReasonOf(err) != reason {
			t.Errorf("%+v: %v, %v, want %d", m, cmd, err, reason)
		}
	}
}

func TestNothingFound(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		command int32
		id      string
		reason  mqi.Reason
	}{
		{13, "AMQ8147E", 2085}, {42, "AMQ8420I", 3065}, {25, "AMQ8147E", 4032}, {98, "AMQ8147E", 3250}, {13, "AMQ8135E", 2035},
	} {
		messages := Responses(&Message{Command: c.command}, mqsc.Result{Failed: true, Responses: []mqsc.Response{mqsc.Reply(c.id, "X")}})
		if len(messages) != 2 || messages[0].Reason != c.reason || messages[0].Last || messages[1].Reason != 3008 || !messages[1].Last {
			t.Errorf("command %d: %v", c.command, messages)
		}
		res := transport(t, messages)
		if !res.Failed || len(res.Responses) != 1 || res.Responses[0].ID != c.id || len(res.Responses[0].Fields) != 0 {
			t.Errorf("command %d is read as %+v", c.command, res)
		}
	}
}

// A damaged object does not hide the other objects in an answer.
func TestPartialAnswer(t *testing.T) {
	t.Parallel()
	row := Message{Type: TypeResponse, Command: 13, Sequence: 1, Params: []Param{{Type: TypeString, ID: 2016, Text: "A"}}}
	bad := Message{Type: TypeResponse, Command: 13, Sequence: 2, CompCode: mqi.MQCC_FAILED, Reason: mqi.MQRC_OBJECT_DAMAGED}
	more := Message{Type: TypeResponse, Command: 13, Sequence: 3, Last: true, Params: []Param{{Type: TypeString, ID: 2016, Text: "B"}}}
	res := transport(t, []Message{row, bad, more})
	if !res.Failed || len(res.Responses) != 3 || res.Responses[1].ID != "AMQ8149S" {
		t.Errorf("%+v", res)
	}
}

func TestUnknownIsSkipped(t *testing.T) {
	t.Parallel()
	m := Message{Type: TypeResponse, Command: 13, Sequence: 1, Last: true, Params: []Param{
		{Type: TypeString, ID: 2016, Text: "A"}, {Type: 77, ID: 9999}, {Type: TypeInteger, ID: 31999, Int: 4},
		{Type: TypeGroup, ID: 8001, Group: []Param{{Type: TypeInteger, ID: 3, Int: 1}}}, {Type: TypeInteger, ID: 10, Int: 42},
	}}
	res := transport(t, []Message{m})
	want := []mqsc.Field{{Key: "QUEUE", Values: []string{"A"}}, {Key: "PUT", Values: []string{"42"}}}
	if d := cmp.Diff(want, res.Responses[0].Fields); d != "" {
		t.Error(d)
	}
}

func TestFaults(t *testing.T) {
	t.Parallel()
	good := Escape("PING QMGR").Append(nil)
	change := func(at int, v int32) []byte {
		b := append([]byte(nil), good...)
		binary.LittleEndian.PutUint32(b[at:], uint32(v))
		return b
	}
	for name, c := range map[string]struct {
		b      []byte
		reason mqi.Reason
	}{
		"empty":                 {nil, ReasonMessageLength},
		"header length":         {change(4, 40), ReasonHeaderLength},
		"header version":        {change(8, 9), ReasonHeaderVersion},
		"too many parameters":   {change(32, 1<<30), ReasonParameterCount},
		"negative count":        {change(32, -1), ReasonParameterCount},
		"trailing bytes":        {change(32, 1), ReasonMessageLength},
		"parameter length 0":    {change(40, 0), ReasonStructure},
		"parameter length huge": {change(40, 1<<30), ReasonStructure},
		"string length":         {change(36+16+16, 1<<30), ReasonStringLength},
	} {
		if _, err := Decode(c.b, EncodingNative); mqi.ReasonOf(err) != c.reason {
			t.Errorf("%s: %v, want %d", name, err, c.reason)
		}
	}
}

func TestTextThatIsNotUTF8_IsNotGuessed(t *testing.T) {
	t.Parallel()
	m := Message{Type: TypeResponse, Command: 13, Sequence: 1, Last: true, Params: []Param{{Type: TypeString, ID: 2013, Text: "B\xfccher"}}}
	res := transport(t, []Message{m})
	if got := res.Responses[0].Fields[0].Values[0]; got != "B\xfccher" {
		t.Errorf("%q", got)
	}
}

func TestZOSAveragesAreNotReversed(t *testing.T) {
	t.Parallel()
	p := []Param{{Type: TypeIntegerList, ID: 1605, Ints: []int64{1, 2}}}
	for kind, want := range map[int32][]string{TypeResponse: {"2", "1"}, TypeXRItem: {"1", "2"}} {
		res := transport(t, []Message{{Type: kind, Command: 42, Sequence: 1, Last: true, Params: p}})
		if d := cmp.Diff(want, res.Responses[0].Fields[0].Values); d != "" {
			t.Errorf("type %d: %s", kind, d)
		}
	}
}

func FuzzDecode(f *testing.F) {
	f.Add(Escape("DISPLAY QMGR").Append(nil), true)
	f.Add((&Message{Type: TypeResponse, Command: 85, Sequence: 1, Params: []Param{
		{Type: TypeByteString, ID: 7006, Bytes: make([]byte, 24)}, {Type: TypeInteger64, ID: 1535, Int: 1 << 40},
		{Type: TypeStringList, ID: 2020, Texts: []string{"A", "BC"}}, {Type: TypeInteger64List, ID: 1, Ints: []int64{1}},
		{Type: TypeGroup, ID: 8001, Group: []Param{{Type: TypeInteger, ID: 3}}},
		{Type: TypeStringFilter, ID: 2013, Operator: 18, Text: "a*"}, {Type: TypeByteFilter, ID: 7006, Operator: 2, Bytes: []byte{1}},
	}}).Append(nil), true)
	for _, q := range inquiries {
		m := Message{Type: TypeCommand, Command: q.command, Sequence: 1, Last: true, Params: []Param{
			{Type: TypeString, ID: q.name, Text: "*"}, {Type: TypeIntegerList, ID: q.list, Ints: []int64{int64(q.attrs[0].id), int64(q.attrs[1].id)}},
			{Type: TypeIntegerFilter, ID: q.attrs[1].id, Operator: 2, Int: 1},
		}}
		f.Add(m.Append(nil), true)
	}
	f.Fuzz(func(t *testing.T, b []byte, little bool) {
		encoding := int32(273)
		if little {
			encoding = EncodingNative
		}
		m, err := Decode(b, encoding)
		if err != nil {
			return
		}
		again, err := Decode(m.Append(nil), EncodingNative)
		if err != nil {
			t.Fatalf("%v: a decoded message does not round-trip: %v", m, err)
		}
		if len(again.Params) != len(m.Params) {
			t.Fatalf("%d parameters became %d", len(m.Params), len(again.Params))
		}
		_, _ = Command(m)
		var a Answer
		_, _ = a.Add(m)
		_ = a.Result()
	})
}

func TestInquiry_NamesAConnectionOnce(t *testing.T) {
	t.Parallel()
	cmd, err := mqsc.ParseCommand("DISPLAY CONN(3C0A1B6520000101) EXTCONN(414D5143514D31202020202020202020) ALL")
	if err != nil {
		t.Fatal(err)
	}
	if m, err := Inquiry(cmd); err != nil || len(m.Params) != 1 || m.Params[0].ID != paramConnection {
		t.Errorf("got %+v, %v; want the identifier and no generic one", m, err)
	}
}
