package pcf

import (
	"fmt"
	"slices"
	"strings"

	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/mqengine/object"
)

// Commands (MQCMD_*) and parameters that are not attributes.
const (
	CommandEscape      int32 = 38   // MQCMD_ESCAPE
	paramAll           int32 = 1009 // MQIACF_ALL: requests all attributes
	paramEscapeType    int32 = 1017 // MQIACF_ESCAPE_TYPE
	paramEscapeText    int32 = 3014 // MQCACF_ESCAPE_TEXT
	paramClusterInfo   int32 = 1083 // MQIACF_CLUSTER_INFO
	paramInstanceType  int32 = 1523 // MQIACH_CHANNEL_INSTANCE_TYPE
	paramConnection    int32 = 7006 // MQBACF_CONNECTION_ID
	paramAnyConnection int32 = 7007 // MQBACF_GENERIC_CONNECTION_ID
	escapeMQSC         int64 = 1    // MQET_MQSC
	connectionLength         = 24   // MQ_CONNECTION_ID_LENGTH: EXTCONN and CONN
	extConnLength            = 16
)

// inquiry is one Inquire command: its DISPLAY equivalent, its numbers and its attributes.
type inquiry struct {
	noun    string // of the DISPLAY command
	command int32
	name    int32 // the parameter with the object's name; 0 if there is only one object
	list    int32 // the parameter with the wanted attributes
	id      string
	none    mqi.Reason // the reason code if nothing matches
	// namesCommand is the Inquire Names command. Its response has the list parameters names and, if not 0, types.
	namesCommand, names, types int32
	selectors                  []attr
	kinds                      []object.Kind // of the embedded queue manager
	views                      []object.View

	attrs     []attr
	byKeyword map[string]*attr
	byID      map[int32]*attr
}

var (
	queueKinds   = []object.Kind{object.QLocal, object.QAlias, object.QRemote, object.QModel}
	channelKinds = []object.Kind{object.Sender, object.Receiver, object.ClusSdr, object.ClusRcvr, object.SvrConn}
)

// inquiries is built once and never written again.
var inquiries = []*inquiry{
	newInquiry(inquiry{noun: "QUEUE", command: 13, name: 2016, list: 1002, id: "AMQ8409I", none: mqi.MQRC_UNKNOWN_OBJECT_NAME,
		namesCommand: 18, names: 3011, types: 1261, kinds: queueKinds, views: []object.View{object.ViewQCluster}}, queueAttrs, times),
	newInquiry(inquiry{noun: "QSTATUS", command: 41, name: 2016, list: 1026, id: "AMQ8450I", none: mqi.MQRC_UNKNOWN_OBJECT_NAME,
		selectors: []attr{enum("OPENTYPE", 1023, openTypes)},
		views:     []object.View{object.ViewQueueStatus, object.ViewHandleStatus}}, queueStatusAttrs, applicationAttrs),
	newInquiry(inquiry{noun: "CLUSQMGR", command: 70, name: 2031, list: 1093, id: "AMQ8441I", none: mqi.MQRC_UNKNOWN_OBJECT_NAME,
		views: []object.View{object.ViewClusQMgr}}, memberAttrs, agentAttrs, times),
	newInquiry(inquiry{noun: "CHANNEL", command: 25, name: 3501, list: 1015, id: "AMQ8414I", none: mqi.MQRCCF_CHANNEL_NOT_FOUND,
		namesCommand: 20, names: 3512, types: 1582, kinds: channelKinds}, channelAttrs, agentAttrs, times),
	newInquiry(inquiry{noun: "CHSTATUS", command: 42, name: 3501, list: 1524, id: "AMQ8417I", none: ReasonNoChannelStatus,
		views: []object.View{object.ViewChStatus}}, channelStatusAttrs),
	newInquiry(inquiry{noun: "QMGR", command: 2, list: 1001, id: "AMQ8408I", none: mqi.MQRC_UNKNOWN_OBJECT_NAME,
		kinds: []object.Kind{object.QMgr}}, qmgrAttrs, times),
	newInquiry(inquiry{noun: "QMSTATUS", command: 161, list: 1229, id: "AMQ8705I", none: mqi.MQRC_UNKNOWN_OBJECT_NAME,
		views: []object.View{object.ViewQMStatus}}, qmgrStatusAttrs),
	newInquiry(inquiry{noun: "CONN", command: 85, name: paramConnection, list: 1107, id: "AMQ8276I", none: ReasonConnection,
		views: []object.View{object.ViewConn, object.ViewConnHandle}}, connectionAttrs, applicationAttrs),
	newInquiry(inquiry{noun: "NAMELIST", command: 36, name: 2010, list: 1004, id: "AMQ8550I", none: mqi.MQRC_UNKNOWN_OBJECT_NAME,
		namesCommand: 37, names: 3013, kinds: []object.Kind{object.Namelist}}, namelistAttrs, times),
	newInquiry(inquiry{noun: "PROCESS", command: 7, name: 2012, list: 1003, id: "AMQ8407I", none: mqi.MQRC_UNKNOWN_OBJECT_NAME,
		namesCommand: 19, names: 3012, kinds: []object.Kind{object.Process}}, processAttrs, times),
	newInquiry(inquiry{noun: "LISTENER", command: 97, name: 3554, list: 1222, id: "AMQ8630I", none: mqi.MQRC_UNKNOWN_OBJECT_NAME,
		kinds: []object.Kind{object.Listener}}, listenerAttrs, times),
	newInquiry(inquiry{noun: "LSSTATUS", command: 98, name: 3554, list: 1223, id: "AMQ8631I", none: ReasonNoListenerStatus,
		views: []object.View{object.ViewLsStatus}}, listenerAttrs, listenerStatusAttrs),
}

func newInquiry(q inquiry, attrs ...[]attr) *inquiry {
	q.attrs = slices.Concat(attrs...)
	q.byKeyword, q.byID = map[string]*attr{}, map[int32]*attr{}
	for i := range q.attrs {
		a := &q.attrs[i]
		q.byKeyword[a.keyword], q.byID[a.id] = a, a
	}
	return &q
}

// inquiryOf finds the inquiry for the noun of a DISPLAY command.
func inquiryOf(noun string) *inquiry {
	switch noun {
	case "QLOCAL", "QALIAS", "QREMOTE", "QMODEL", "QCLUSTER":
		noun = "QUEUE"
	}
	for _, q := range inquiries {
		if q.noun == noun {
			return q
		}
	}
	return nil
}

// RecordID returns the message id that precedes each record of a DISPLAY command, such as AMQ8409I for queues.
// It returns "" for a noun without an inquiry.
func RecordID(noun string) string {
	if q := inquiryOf(noun); q != nil {
		return q.id
	}
	return ""
}

func inquiryByCommand(command int32) *inquiry {
	for _, q := range inquiries {
		if command == q.command || (command == q.namesCommand && command != 0) {
			return q
		}
	}
	return nil
}

// Inquiry returns the PCF equivalent of a DISPLAY command. It fails if the command names something that is not
// in the table; send the command as an Escape in that case. The message type is TypeCommandXR, which z/OS
// requires and the other platforms accept.
func Inquiry(cmd *mqsc.Command) (*Message, error) {
	q := inquiryOf(cmd.Noun)
	if cmd.Verb != "DISPLAY" || q == nil {
		return nil, fmt.Errorf("%s %s has no PCF inquiry", cmd.Verb, cmd.Noun)
	}
	m := &Message{Type: TypeCommandXR, Command: q.command, Sequence: 1, Last: true}
	if q.name != 0 {
		p, err := q.nameParam(cmd)
		if err != nil {
			return nil, err
		}
		m.Params = append(m.Params, p)
	}
	if cmd.Noun != q.noun {
		v, _ := queueTypes.value(cmd.Noun)
		m.Params = append(m.Params, Param{Type: TypeInteger, ID: q.byKeyword["TYPE"].id, Int: v})
	}
	for _, s := range cmd.Params {
		if s.Keyword == "EXTCONN" && q.noun == "CONN" {
			continue // already part of the name; MQ accepts only one identifier
		}
		p, err := q.selector(s)
		if err != nil {
			return nil, err
		}
		m.Params = append(m.Params, p)
	}
	if cmd.Where != nil {
		p, err := q.filter(cmd.Where)
		if err != nil {
			return nil, err
		}
		m.Params = append(m.Params, p)
	}
	list, err := q.wanted(cmd)
	if list != nil {
		m.Params = append(m.Params, Param{Type: TypeIntegerList, ID: q.list, Ints: list})
	}
	return m, err
}

func (q *inquiry) nameParam(cmd *mqsc.Command) (Param, error) {
	if q.noun != "CONN" {
		return Param{Type: TypeString, ID: q.name, Text: cmd.Name}, nil
	}
	if cmd.Name == "*" {
		return Param{Type: TypeByteString, ID: paramAnyConnection}, nil
	}
	ext, _ := cmd.Param("EXTCONN")
	id, ok := connectionID(strings.Join(ext.Values, ""), cmd.Name)
	if !ok {
		return Param{}, fmt.Errorf("DISPLAY CONN(%s) needs the whole CONN and EXTCONN as a PCF inquiry", cmd.Name)
	}
	return Param{Type: TypeByteString, ID: paramConnection, Bytes: id}, nil
}

// selector converts a keyword that narrows a DISPLAY, such as TYPE(HANDLE), CLUSTER(C1) or CURRENT.
func (q *inquiry) selector(s mqsc.Param) (Param, error) {
	if v, ok := instances.value(s.Keyword); ok && q.noun == "CHSTATUS" {
		return Param{Type: TypeInteger, ID: paramInstanceType, Int: v}, nil
	}
	if s.Keyword == "CLUSINFO" {
		return Param{Type: TypeInteger, ID: paramClusterInfo, Int: 1}, nil
	}
	a := q.attr(s.Keyword)
	if a == nil || len(s.Values) != 1 {
		return Param{}, fmt.Errorf("DISPLAY %s: %s has no number in PCF", q.noun, s)
	}
	p, ok := a.param(mqsc.Field{Key: s.Keyword, Values: s.Values})
	if !ok {
		return Param{}, fmt.Errorf("DISPLAY %s: the value of %s has no number in PCF", q.noun, s)
	}
	p.Width = 0
	return p, nil
}

// attr finds an attribute or a selector.
func (q *inquiry) attr(keyword string) *attr {
	for i := range q.selectors {
		if q.selectors[i].keyword == keyword {
			return &q.selectors[i]
		}
	}
	return q.byKeyword[keyword]
}

// unlisted has the attributes that an inquiry always returns, and that IBM does not list among those to request.
// A command server may answer such a request with MQRC_SELECTOR_ERROR.
var unlisted = map[string][]string{
	"CLUSQMGR": {"CLUSQMGR", "CHANNEL"},
	"QSTATUS":  {"TYPE", "QSGDISP"},
	"CONN":     {"CONN", "EXTCONN", "TYPE"},
}

func (q *inquiry) mayRequest(keyword string) bool { return !slices.Contains(unlisted[q.noun], keyword) }

// wanted returns the attributes to request; nil requests all.
func (q *inquiry) wanted(cmd *mqsc.Command) ([]int64, error) {
	showsAllByDefault := len(cmd.Show) == 0 && !cmd.Generic() && cmd.Noun != "CHSTATUS"
	if cmd.All || showsAllByDefault {
		return nil, nil
	}
	var list []int64
	for _, keyword := range cmd.Show {
		switch a := q.byKeyword[keyword]; {
		case !q.mayRequest(keyword):
		case a != nil:
			list = append(list, int64(a.id))
		default:
			return nil, fmt.Errorf("DISPLAY %s: attribute %s has no number in PCF", q.noun, keyword)
		}
	}
	if len(list) == 0 && q.mayRequest(q.attrs[0].keyword) {
		list = []int64{int64(q.attrs[0].id)} // request only the name, which is always returned
	}
	return list, nil
}

// operators are the WHERE operators with their numbers (MQCFOP_*).
var operators = words{{"LT", 1}, {"EQ", 2}, {"LE", 3}, {"GT", 4}, {"NE", 5}, {"GE", 6},
	{"CT", 10}, {"EX", 13}, {"LK", 18}, {"NL", 21}, {"CTG", 26}, {"EXG", 29}}

// filter converts WHERE to a filter parameter.
func (q *inquiry) filter(w *mqsc.Where) (Param, error) {
	a, op := q.byKeyword[w.Keyword], int64(0)
	if a != nil {
		op, _ = operators.value(w.Op)
	}
	if op == 0 {
		return Param{}, fmt.Errorf("DISPLAY %s: WHERE(%s %s) has no number in PCF", q.noun, w.Keyword, w.Op)
	}
	if a.form == formText || a.form == formTexts {
		return Param{Type: TypeStringFilter, ID: a.id, Operator: int32(op), Text: w.Value}, nil
	}
	v, ok := a.number(w.Value)
	if !ok {
		return Param{}, fmt.Errorf("DISPLAY %s: WHERE(%s %s %s): the value has no number in PCF", q.noun, w.Keyword, w.Op, w.Value)
	}
	return Param{Type: TypeIntegerFilter, ID: a.id, Operator: int32(op), Int: v}, nil
}

// InquireQueueNames returns the command that lists, in one response, all queues that match a generic name.
func InquireQueueNames(generic string) *Message {
	q := inquiryOf("QUEUE")
	return &Message{Type: TypeCommandXR, Command: q.namesCommand, Sequence: 1, Last: true, Params: []Param{{Type: TypeString, ID: q.name, Text: generic}}}
}

// InquiresQueueNames reports whether a command is the one that InquireQueueNames builds.
func (m *Message) InquiresQueueNames() bool { return m.Command == inquiryOf("QUEUE").namesCommand }

// QueueNames returns the names in a response to InquireQueueNames.
func (m *Message) QueueNames() []string {
	if p := m.Find(inquiryOf("QUEUE").names); p != nil {
		return p.Texts
	}
	return nil
}

// Escape returns the command that carries any MQSC command as text.
func Escape(text string) *Message {
	return &Message{Type: TypeCommand, Command: CommandEscape, Sequence: 1, Last: true, Params: []Param{
		{Type: TypeInteger, ID: paramEscapeType, Int: escapeMQSC}, {Type: TypeString, ID: paramEscapeText, Text: text},
	}}
}
