package main

import (
	"errors"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/situationd/situationd/ibmmq/mqi/mqitest"
	"github.com/situationd/situationd/internal/e2e/proctest"
	"github.com/situationd/situationd/internal/e2e/slowtest"
)

// operatorHeader carries the user's name. The incident's configuration files expect a proxy to set it.
const operatorHeader = "X-User"

// incidentRules has the values of the keys max_wait and redistribute in the rules of the incident.
type incidentRules struct{ maxWait, move string }

// quickRules act within seconds, with every way to connect.
var quickRules = incidentRules{maxWait: "6s", move: "true"}

// playIncident runs testdata/console/incident.txtar over one way to connect. In the middle of the incident it calls
// visit with the console URLs of QM2 and QM3. With other rules than quickRules, the script runs longer before the
// incident, so that screenshots have some history.
func playIncident(t *testing.T, way string, rules incidentRules, visit func(ts *testscript.TestScript, consoles []string)) {
	t.Helper()
	params := scriptParams("testdata/console")
	setup := params.Setup
	params.Setup = func(e *testscript.Env) error {
		e.Setenv("CONNECT", way)
		e.Setenv("MAXWAIT", rules.maxWait)
		e.Setenv("MOVE", rules.move)
		return errors.Join(setup(e), enforceAuthorities(e))
	}
	params.Condition = func(name string) (bool, error) {
		if name == "c23" {
			return mqitest.HasCompiler(), nil
		}
		return name == way || name == "shots" && rules != quickRules, nil
	}
	params.Cmds["visit"] = func(ts *testscript.TestScript, _ bool, args []string) { visit(ts, args) }
	testscript.Run(t, params)
}

// asUser sends requests in a user's name, or anonymously if the name is empty.
type asUser string

func (u asUser) RoundTrip(r *http.Request) (*http.Response, error) {
	if r = r.Clone(r.Context()); u != "" {
		r.Header.Set(operatorHeader, string(u))
	}
	return http.DefaultTransport.RoundTrip(r)
}

// With every way to connect, no link of the console is dead and no sentence is broken.
func TestScript_Console(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	for _, way := range []string{"mqi", "runmqsc", "mqweb"} {
		t.Run(way, func(t *testing.T) {
			t.Parallel()
			if way != "mqi" && !*withSlow {
				t.Skip("needs -script.slow")
			}
			if way == "runmqsc" && scriptPace > 1 {
				t.Skip("under the race detector, a sample's processes take longer than the rules' interval")
			}
			playIncident(t, way, quickRules, func(ts *testscript.TestScript, consoles []string) {
				for _, c := range []struct {
					console string
					user    asUser
				}{{consoles[0], "alice"}, {consoles[1], ""}} {
					visited, faults, err := proctest.Crawl(t.Context(), &http.Client{Transport: c.user, Timeout: proctest.Timeout}, c.console+"/")
					ts.Check(err)
					if len(faults) > 0 || !slices.Contains(visited, "/queue/PAY.IN") || slices.Contains(visited, "/change/hold?queue=PAY.IN") != (c.user != "") {
						ts.Fatalf("user %q:\n%s\nvisited %q", c.user, strings.Join(faults, "\n"), visited)
					}
					ts.Logf("user %q followed %d links", c.user, len(visited))
				}
			})
		})
	}
}
