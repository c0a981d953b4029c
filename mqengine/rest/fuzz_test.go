package rest

import (
	"strings"
	"testing"

	"github.com/situationd/situationd/mqengine/mqsc"
)

// A name or value from JSON reaches the MQSC command unchanged, and cannot inject an attribute or a command.
func FuzzCommandRequest(f *testing.F) {
	f.Add("APP.IN", "orders of today")
	f.Add("A') PUT(DISABLED", "x') REPLACE DESCR('y")
	f.Add("a b", "it''s\nDELETE QLOCAL(A)")
	f.Add("*", "+")
	f.Fuzz(func(t *testing.T, name, value string) {
		req := commandRequest{Command: "alter", Qualifier: "qlocal", Name: name, Parameters: map[string]any{"descr": value}}
		text, fault := req.text()
		if fault != nil {
			t.Fatal(fault)
		}
		cmd, bad := mqsc.Parse(text)
		if bad != nil {
			return // rejecting an invalid name or description is fine
		}
		if cmd.Name != strings.TrimRight(name, " ") || len(cmd.Params) != 1 {
			t.Fatalf("%q became %+v", text, cmd)
		}
		if p := cmd.Params[0]; p.Keyword != "DESCR" || len(p.Values) != 1 || strings.TrimRight(p.Values[0], " ") != strings.TrimRight(value, " ") {
			t.Fatalf("%q became %+v", text, cmd.Params)
		}
	})
}
