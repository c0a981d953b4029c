package deadletter

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// Action is the action of a rule.
type Action string

// The actions of rules.
const (
	Retry   Action = "RETRY"   // put the message to its original destination
	Forward Action = "FWD"     // put the message to another queue
	Discard Action = "DISCARD" // delete the message
	Ignore  Action = "IGNORE"  // leave the message on the queue
)

// Table is a rules table of runmqdlq.
type Table struct {
	InputQ, InputQMgr string // empty if not specified
	RetryInterval     int    // seconds
	// Wait is the number of seconds to wait for further messages, or -1 to wait forever.
	Wait  int
	Rules []Rule
}

// Rule is a pattern and the action for matching messages.
type Rule struct {
	Line     int
	patterns []pattern
	Action   Action
	// FwdQ and FwdQMgr are names, or &DESTQ, &REPLYQ, &DESTQM, &REPLYQM.
	FwdQ, FwdQMgr string
	Header        bool // FWD keeps the dead-letter header
	Tries         int
}

// pattern is one KEYWORD(VALUE) that a message is compared with.
type pattern struct {
	keyword string
	text    string // may contain the wildcards ? and *
	number  int64
}

// Limits of a rules table.
const (
	maxRules    = 10_000
	maxInterval = 999_999_999
)

// ParseRules reads a rules table. The error names the line.
func ParseRules(in io.Reader) (*Table, error) {
	t := &Table{RetryInterval: 60, Wait: -1}
	r := mqsc.NewReader(in)
	for first := true; ; {
		it, err := r.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return nil, fmt.Errorf("rules table: %w", err)
		}
		if it.Err != nil {
			return nil, fmt.Errorf("rules table, line %d: %s", it.Line, it.Err.Text)
		}
		if it.Text == "" {
			continue
		}
		params, err := mqsc.Keywords(it.Text)
		if err == nil {
			err = t.addEntry(it.Line, params, first)
		}
		if err == nil && len(t.Rules) > maxRules {
			err = fmt.Errorf("there are more than %d rules", maxRules)
		}
		if err != nil {
			return nil, fmt.Errorf("rules table, line %d: %w", it.Line, err)
		}
		first = false
	}
	if len(t.Rules) == 0 {
		return nil, errors.New("the rules table has no rule: at least one such as ACTION(RETRY) is needed")
	}
	return t, nil
}

var controlWords = []string{"INPUTQ", "INPUTQM", "RETRYINT", "WAIT"}

// addEntry adds a rule or the control data. Control data is optional and must be the first entry.
func (t *Table) addEntry(line int, params []mqsc.Param, first bool) error {
	rule := Rule{Line: line, Header: true, Tries: 1}
	control, seen := 0, map[string]bool{}
	for _, p := range params {
		if seen[p.Keyword] {
			return fmt.Errorf("%s is given twice", p.Keyword)
		}
		seen[p.Keyword] = true
		if len(p.Values) != 1 || p.Values[0] == "" {
			return fmt.Errorf("%s takes one value in brackets", p.Keyword)
		}
		var err error
		if slices.Contains(controlWords, p.Keyword) {
			control++
			err = t.control(p.Keyword, strings.TrimSpace(p.Values[0]))
		} else {
			err = rule.set(p.Keyword, p.Values[0])
		}
		if err != nil {
			return err
		}
	}
	switch {
	case control == len(params) && first:
		return nil
	case control > 0:
		return fmt.Errorf("%s are control data: they have an entry of their own, the first of the table", strings.Join(controlWords, ", "))
	case rule.Action == "":
		return errors.New("the rule has no ACTION; it is one of RETRY, FWD, DISCARD and IGNORE")
	case rule.Action == Forward && strings.TrimSpace(rule.FwdQ) == "":
		return errors.New("ACTION(FWD) needs FWDQ, the queue to forward to")
	case rule.Action != Forward && (seen["FWDQ"] || seen["FWDQM"] || seen["HEADER"]):
		return errors.New("FWDQ, FWDQM and HEADER go with ACTION(FWD) only")
	}
	t.Rules = append(t.Rules, rule)
	return nil
}

func (t *Table) control(keyword, value string) error {
	switch keyword {
	case "INPUTQ":
		t.InputQ = value
	case "INPUTQM":
		t.InputQMgr = value
	case "RETRYINT":
		n, err := parseCount(keyword, value)
		t.RetryInterval = n
		return err
	case "WAIT":
		switch value {
		case "YES":
			t.Wait = -1
		case "NO":
			t.Wait = 0
		default:
			n, err := parseCount(keyword, value)
			t.Wait = n
			return err
		}
	}
	return nil
}

func parseCount(keyword, value string) (int, error) {
	n, err := strconv.Atoi(value)
	if err != nil || n < 1 || n > maxInterval {
		return 0, fmt.Errorf("%s is a number from 1 to %d, not %q", keyword, maxInterval, value)
	}
	return n, nil
}

// textPatterns are compared with text, numberPatterns with numbers.
var (
	textPatterns   = []string{"APPLIDAT", "APPLNAME", "DESTQ", "DESTQM", "FORMAT", "REPLYQ", "REPLYQM", "USERID"}
	numberPatterns = []string{"APPLTYPE", "FEEDBACK", "MSGTYPE", "PERSIST", "REASON"}
	actionWords    = []string{"ACTION", "FWDQ", "FWDQM", "HEADER", "PUTAUT", "RETRY"}
)

func (r *Rule) set(keyword, value string) error {
	word := strings.TrimSpace(value)
	oneOf := func(words ...string) error {
		if slices.Contains(words, word) {
			return nil
		}
		return fmt.Errorf("%s is one of %s, not %q", keyword, strings.Join(words, ", "), value)
	}
	switch {
	case slices.Contains(textPatterns, keyword):
		r.patterns = append(r.patterns, pattern{keyword: keyword, text: strings.TrimRight(value, " ")})
		return nil
	case slices.Contains(numberPatterns, keyword):
		if word == "*" {
			return nil
		}
		n, ok := parseNumber(keyword, word)
		if !ok {
			return fmt.Errorf("%s is a number, a name such as %s, or *, not %q", keyword, exampleOf[keyword], value)
		}
		r.patterns = append(r.patterns, pattern{keyword: keyword, number: n})
		return nil
	}
	switch keyword {
	case "ACTION":
		r.Action = Action(word)
		return oneOf(string(Retry), string(Forward), string(Discard), string(Ignore))
	case "FWDQ":
		r.FwdQ = word
		if strings.HasPrefix(word, "&") {
			return oneOf("&DESTQ", "&REPLYQ")
		}
	case "FWDQM":
		r.FwdQMgr = word
		if strings.HasPrefix(word, "&") {
			return oneOf("&DESTQM", "&REPLYQM")
		}
	case "HEADER":
		r.Header = word == "YES"
		return oneOf("YES", "NO")
	case "PUTAUT": // ignored: access to the queue manager's socket determines authority
		return oneOf("DEF", "CTX")
	case "RETRY":
		var err error
		r.Tries, err = parseCount(keyword, word)
		return err
	default:
		return fmt.Errorf("%s is no keyword of a rule; there are %s", keyword, strings.Join(slices.Concat(actionWords, textPatterns, numberPatterns), ", "))
	}
	return nil
}

var exampleOf = map[string]string{
	"APPLTYPE": "MQAT_QMGR", "FEEDBACK": "MQFB_COA", "MSGTYPE": "MQMT_REQUEST", "PERSIST": "MQPER_PERSISTENT", "REASON": "MQRC_Q_FULL",
}

// constants maps symbolic names other than reason codes to their values, by keyword.
var constants = map[string]map[string]int32{
	"MSGTYPE": {"MQMT_REQUEST": mqi.MQMT_REQUEST, "MQMT_REPLY": mqi.MQMT_REPLY, "MQMT_REPORT": mqi.MQMT_REPORT, "MQMT_DATAGRAM": mqi.MQMT_DATAGRAM},
	"PERSIST": {"MQPER_NOT_PERSISTENT": mqi.MQPER_NOT_PERSISTENT, "MQPER_PERSISTENT": mqi.MQPER_PERSISTENT},
	"FEEDBACK": {
		"MQFB_NONE": mqi.MQFB_NONE, "MQFB_EXPIRATION": mqi.MQFB_EXPIRATION, "MQFB_COA": mqi.MQFB_COA, "MQFB_COD": mqi.MQFB_COD,
		"MQFB_QUIT": 256, "MQFB_PAN": 275, "MQFB_NAN": 276, "MQFB_APPL_CANNOT_BE_STARTED": 265,
	},
	"APPLTYPE": {
		"MQAT_UNKNOWN": -1, "MQAT_NO_CONTEXT": 0, "MQAT_CICS": 1, "MQAT_MVS": 2, "MQAT_OS390": 2, "MQAT_ZOS": 2, "MQAT_IMS": 3, "MQAT_OS2": 4,
		"MQAT_DOS": 5, "MQAT_AIX": 6, "MQAT_UNIX": 6, "MQAT_DEFAULT": 6, "MQAT_QMGR": 7, "MQAT_OS400": 8, "MQAT_WINDOWS": 9, "MQAT_WINDOWS_NT": 11,
		"MQAT_USER": 25, "MQAT_BROKER": 26, "MQAT_JAVA": 28, "MQAT_CHANNEL_INITIATOR": 30,
	},
}

func parseNumber(keyword, word string) (int64, bool) {
	if n, err := strconv.ParseInt(word, 10, 32); err == nil {
		return n, true
	}
	if n, ok := constants[keyword][word]; ok {
		return int64(n), true
	}
	if keyword == "REASON" || keyword == "FEEDBACK" {
		r, ok := mqi.ParseReason(word)
		return int64(r), ok
	}
	return 0, false
}

// matches reports whether all patterns of the rule match the message.
func (r *Rule) matches(md *mqi.MD, h *Header) bool {
	return !slices.ContainsFunc(r.patterns, func(p pattern) bool { return !p.matches(md, h) })
}

func (p *pattern) matches(md *mqi.MD, h *Header) bool {
	switch p.keyword {
	case "APPLIDAT":
		return matchWildcard(p.text, md.ApplIdentityData)
	case "APPLNAME":
		return matchWildcard(p.text, md.PutApplName)
	case "DESTQ":
		return matchWildcard(p.text, h.DestQ)
	case "DESTQM":
		return matchWildcard(p.text, h.DestQMgr)
	case "FORMAT":
		return matchWildcard(p.text, h.Format)
	case "REPLYQ":
		return matchWildcard(p.text, md.ReplyToQ)
	case "REPLYQM":
		return matchWildcard(p.text, md.ReplyToQMgr)
	case "USERID":
		return matchWildcard(p.text, md.UserIdentifier)
	case "APPLTYPE":
		return p.number == int64(md.PutApplType)
	case "FEEDBACK":
		return p.number == int64(md.Feedback)
	case "MSGTYPE":
		return p.number == int64(md.MsgType)
	case "PERSIST":
		return p.number == int64(md.Persistence)
	}
	return p.number == int64(h.Reason)
}

// matchWildcard reports whether text matches a pattern in which ? stands for one character and * for any
// number of characters. Trailing blanks in text are ignored.
func matchWildcard(pattern, text string) bool {
	text = strings.TrimRight(text, " ")
	// After a mismatch, backtrack to the last * (star) and the text position at which it was reached (mark).
	star, mark := -1, 0
	p, t := 0, 0
	for t < len(text) {
		switch {
		case p < len(pattern) && pattern[p] == '*':
			star, mark = p, t
			p++
		case p < len(pattern) && (pattern[p] == '?' || pattern[p] == text[t]):
			p++
			t++
		case star >= 0:
			mark++
			p, t = star+1, mark
		default:
			return false
		}
	}
	return strings.Trim(pattern[p:], "*") == ""
}
