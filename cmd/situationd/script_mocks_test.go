package main

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"strconv"
	"strings"

	"github.com/rogpeppe/go-internal/testscript"
)

// mockDaemons starts COUNT fake daemons on loopback and lists them in a members file: mocks FILE COUNT N. They are
// called QM001, QM002 and so on. Every Nth one accepts requests but never responds.
func mockDaemons(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 3 {
		ts.Fatalf("usage: mocks FILE COUNT N")
	}
	count, err := strconv.Atoi(args[1])
	ts.Check(err)
	nth, err := strconv.Atoi(args[2])
	ts.Check(err)
	var file strings.Builder
	for i := 1; i <= count; i++ {
		qmgr := fmt.Sprintf("QM%03d", i)
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if i%nth == 0 {
				<-r.Context().Done()
				return
			}
			fmt.Fprintf(w, `{"protocol":6,"qmgr":%q,"ready":true,"rules":{"revision":"a"},"attention":{},"lowered":[]}`, qmgr)
		}))
		ts.Defer(server.Close)
		fmt.Fprintf(&file, "- {targets: [%q], labels: {__qmgr: %s}}\n", server.Listener.Addr(), qmgr)
	}
	ts.Check(os.WriteFile(ts.MkAbs(args[0]), []byte(file.String()), 0o600))
}
