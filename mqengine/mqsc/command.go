package mqsc

import (
	"strings"

	"github.com/situationd/situationd/mqengine/object"
)

// Command is one parsed and checked MQSC command in canonical form. Synonyms are resolved, unquoted text is in
// upper case, and attributes are valid for the kind and in range.
type Command struct {
	Verb string // DEFINE ALTER DELETE DISPLAY CLEAR START STOP PING RESET RESOLVE REFRESH SUSPEND RESUME
	Noun string // QLOCAL ... QUEUE QCLUSTER QSTATUS CHANNEL CHSTATUS CLUSQMGR CLUSTER QMGR QMSTATUS CONN NAMELIST PROCESS LISTENER LSSTATUS
	// Kind is set if the noun, with CHLTYPE, names one kind of object. It is KindNone for DISPLAY QUEUE,
	// DISPLAY CHANNEL and status displays.
	Kind object.Kind
	Name string // may end in * for DISPLAY and REFRESH CLUSTER
	// Params are the keywords with values (DEFINE, ALTER, selectors of DISPLAY such as TYPE(HANDLE)), in the order typed.
	Params []Param
	// Show are the attributes a DISPLAY asks for, in the order typed.
	Show []string
	// All, Replace, Purge and Force are set if the command has that option. Like is the object of LIKE.
	All, Replace, Purge, Force bool
	Like                       string
	Where                      *Where
	// Absent, if set, describes the missing feature that this MQ command needs. Params then holds the
	// unchecked words as typed.
	Absent string
	Text   string // as typed, for the echo
}

// Param is KEYWORD(VALUE), or a bare KEYWORD such as TRIGGER with no values.
type Param struct {
	Keyword string
	Values  []string
}

// Where is WHERE(KEYWORD OP VALUE).
type Where struct {
	Keyword, Op, Value string
}

// Param finds a parameter by keyword.
func (c *Command) Param(keyword string) (Param, bool) {
	for _, p := range c.Params {
		if p.Keyword == keyword {
			return p, true
		}
	}
	return Param{}, false
}

// Result is the reply of a queue manager to one command.
type Result struct {
	Failed    bool // "could not be processed"
	Responses []Response
}

// Err returns nil if the command succeeded, and otherwise an [*Error] made from its responses.
func (r Result) Err() error {
	if !r.Failed {
		return nil
	}
	if len(r.Responses) == 0 {
		return &Error{ID: "AMQ8404E", Text: "The command failed."}
	}
	e := &Error{ID: r.Responses[0].ID, Text: r.Responses[0].Text}
	for _, more := range r.Responses[1:] {
		e.Text += " " + more.ID + ": " + more.Text
	}
	return e
}

// Response is one reply message: its id and text, and for DISPLAY one object's attributes.
type Response struct {
	ID     string // AMQ8409I
	Text   string // "Display Queue details."
	Fields []Field
}

// Value returns a displayed attribute, or "" if it is missing. Several values are joined by commas.
func (r Response) Value(keyword string) string {
	for _, f := range r.Fields {
		if f.Key == keyword {
			return strings.Join(f.Values, ",")
		}
	}
	return ""
}

// Field is one cell of a DISPLAY: KEY(VALUE), KEY(V1,V2 ...) or a bare word.
type Field struct {
	Key    string
	Values []string // one; several for lists; none with Bare
	Bare   bool     // CURRENT, SHARE, NOTRIGGER
}
