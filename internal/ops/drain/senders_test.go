package drain

import (
	"strings"
	"testing"
)

func TestBoundConnections(t *testing.T) {
	t.Parallel()
	handles := []map[string]string{
		{"CONN": "default", "OBJNAME": "PAY", "OPENOPTS": "MQOO_OUTPUT"},
		{"CONN": "group", "OBJNAME": "PAY", "OPENOPTS": "MQOO_OUTPUT,MQOO_BIND_ON_GROUP"},
		{"CONN": "notfixed", "OBJNAME": "PAY", "OPENOPTS": "MQOO_OUTPUT,MQOO_BIND_NOT_FIXED"},
		{"CONN": "open"},
		{"OBJNAME": "PAY", "OPENOPTS": "MQOO_OUTPUT,MQOO_BIND_ON_OPEN"},
		{"CONN": "reader", "OBJNAME": "PAY", "OPENOPTS": "MQOO_INPUT_SHARED"},
		{"OBJNAME": "REPLY", "OPENOPTS": "MQOO_OUTPUT,MQOO_BIND_ON_OPEN"},
	}
	for defBind, want := range map[string]string{"NOTFIXED": "group open", "OPEN": "default group open", "GROUP": "default group open"} {
		ids := boundConnections(handles, "PAY", defBind)
		if got := strings.Join(ids, " "); got != want {
			t.Errorf("DEFBIND(%s): got %q, want %q", defBind, got, want)
		}
	}
}
