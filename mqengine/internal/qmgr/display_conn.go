package qmgr

import (
	"fmt"
	"strings"
	"time"

	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/mqengine/object"
)

// displayConns implements DISPLAY CONN, for connections, their handles, or both.
func (cs *commands) displayConns(now time.Time, cmd *mqsc.Command) mqsc.Result {
	r := newReport(cmd, "AMQ8276I")
	typ := param(cmd, "TYPE")
	for _, c := range cs.sessions.sortedConns() {
		if !mqsc.Generic(strings.ToUpper(cmd.Name), c.identifier()) {
			continue
		}
		if ext := param(cmd, "EXTCONN"); ext != "" && !mqsc.Generic(strings.ToUpper(ext), cs.sessions.extConn()) {
			continue
		}
		if typ != "HANDLE" {
			r.status(object.ViewConn, func(k string) []string { return cs.connValue(now, c, k) })
		}
		if typ != "HANDLE" && typ != "ALL" && typ != "*" {
			continue
		}
		for _, h := range c.handles {
			if h != nil {
				r.status(object.ViewConnHandle, func(k string) []string { return cs.connHandleValue(now, c, h, k) })
			}
		}
	}
	return r.result()
}

func (c *conn) identifier() string { return fmt.Sprintf("%016X", uint64(c.id)) }

func (cs *commands) connValue(now time.Time, c *conn, keyword string) []string {
	switch keyword {
	case "CONN":
		return []string{c.identifier()}
	case "EXTCONN":
		return []string{cs.sessions.extConn()}
	case "TYPE":
		return []string{"CONN"}
	case "ASTATE":
		return []string{"NONE"}
	case "UOWSTATE":
		if len(c.unit.entries) > 0 {
			return []string{"ACTIVE"}
		}
		return []string{"NONE"}
	case "UOWSTDA":
		return c.unit.show(now, c.unit.started, dateLayout)
	case "UOWSTTI":
		return c.unit.show(now, c.unit.started, timeLayout)
	case "UOWLOGDA":
		return c.unit.show(now, c.unit.logged, dateLayout)
	case "UOWLOGTI":
		return c.unit.show(now, c.unit.logged, timeLayout)
	}
	return cs.applValue(c, keyword)
}

// show formats one of the unit's times, which are blank while it is empty.
func (u *unitOfWork) show(now time.Time, ms int64, layout string) []string {
	if len(u.entries) == 0 {
		return nil
	}
	return clock(now, ms, layout)
}

func (cs *commands) connHandleValue(now time.Time, c *conn, h *handle, keyword string) []string {
	switch keyword {
	case "CONN":
		return []string{c.identifier()}
	case "EXTCONN":
		return []string{cs.sessions.extConn()}
	case "TYPE":
		return []string{"HANDLE"}
	case "OBJNAME":
		return []string{h.name}
	case "OBJTYPE":
		if h.object == nil && h.queue == nil && h.dest.name == "" {
			return []string{"QMGR"}
		}
		return []string{"QUEUE"}
	case "OPENOPTS":
		return []string{openWords(h.options)}
	case "HSTATE":
		return []string{h.stateWord(now)}
	case "ASTATE":
		return []string{"NONE"}
	case "READA":
		return []string{"NO"}
	}
	return nil
}

var openOptionWords = []struct {
	bit  int32
	word string
}{
	{mqi.MQOO_INPUT_AS_Q_DEF, "MQOO_INPUT_AS_Q_DEF"}, {mqi.MQOO_INPUT_SHARED, "MQOO_INPUT_SHARED"},
	{mqi.MQOO_INPUT_EXCLUSIVE, "MQOO_INPUT_EXCLUSIVE"}, {mqi.MQOO_BROWSE, "MQOO_BROWSE"}, {mqi.MQOO_OUTPUT, "MQOO_OUTPUT"},
	{mqi.MQOO_INQUIRE, "MQOO_INQUIRE"}, {mqi.MQOO_SET, "MQOO_SET"}, {mqi.MQOO_SAVE_ALL_CONTEXT, "MQOO_SAVE_ALL_CONTEXT"},
	{mqi.MQOO_PASS_IDENTITY_CONTEXT, "MQOO_PASS_IDENTITY_CONTEXT"}, {mqi.MQOO_PASS_ALL_CONTEXT, "MQOO_PASS_ALL_CONTEXT"},
	{mqi.MQOO_SET_IDENTITY_CONTEXT, "MQOO_SET_IDENTITY_CONTEXT"}, {mqi.MQOO_SET_ALL_CONTEXT, "MQOO_SET_ALL_CONTEXT"},
	{mqi.MQOO_FAIL_IF_QUIESCING, "MQOO_FAIL_IF_QUIESCING"}, {mqi.MQOO_BIND_ON_OPEN, "MQOO_BIND_ON_OPEN"},
	{mqi.MQOO_BIND_NOT_FIXED, "MQOO_BIND_NOT_FIXED"}, {mqi.MQOO_BIND_ON_GROUP, "MQOO_BIND_ON_GROUP"},
}

func openWords(options int32) string {
	var words []string
	for _, o := range openOptionWords {
		if options&o.bit != 0 {
			words = append(words, o.word)
		}
	}
	return strings.Join(words, ",")
}
