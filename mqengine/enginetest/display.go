package enginetest

import (
	"strings"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/internal/qmgr"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// peekConn is the connection that display uses.
const peekConn qmgr.ConnID = 1 << 62

// display runs a DISPLAY command in zero simulated time and returns one map per object. It does not count as
// an event of the run, since DISPLAY changes nothing.
func (n *node) display(text string) []map[string]string {
	cmd := n.s.parsed(text)
	if cmd == nil {
		return nil
	}
	res, _ := n.peek(api.CommandReq{Command: cmd}).(mqsc.Result)
	return rowsOf(res)
}

// peek makes one call in zero simulated time, and returns its result or nil.
func (n *node) peek(request api.Request) (result any) {
	before := len(n.fx.Replies)
	n.m.Step(n.now(), qmgr.Connect{Conn: peekConn, Appl: api.Appl{Tag: "peek"}}, &n.fx)
	n.m.Step(n.now(), qmgr.Call{Conn: peekConn, Tag: 1, Request: request}, &n.fx)
	n.m.Step(n.now(), qmgr.Disconnect{Conn: peekConn}, &n.fx)
	kept := n.fx.Replies[:before]
	for _, r := range n.fx.Replies[before:] {
		if r.Conn == peekConn {
			result = r.Result
		} else {
			kept = append(kept, r)
		}
	}
	n.fx.Replies = kept
	n.stampReplies()
	return result
}

// rowsOf converts a DISPLAY result to one keyword-to-value map per object.
func rowsOf(res mqsc.Result) (rows []map[string]string) {
	for _, r := range res.Responses {
		if len(r.Fields) == 0 {
			continue
		}
		row := map[string]string{}
		for _, f := range r.Fields {
			row[f.Key] = strings.Join(f.Values, ",")
		}
		rows = append(rows, row)
	}
	return rows
}

// parsed parses an MQSC command and caches the result. A run repeats a few commands many times.
func (s *sim) parsed(text string) *mqsc.Command {
	if cmd := s.commands[text]; cmd != nil {
		return cmd
	}
	cmd, err := mqsc.Parse(text)
	if err != nil {
		s.fail("%s: %v", text, err)
		return nil
	}
	s.commands[text] = cmd
	return cmd
}
