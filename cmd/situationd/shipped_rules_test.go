package main

import (
	"errors"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/situationd/situationd/ibmmq/mqi/mqitest"
	"github.com/situationd/situationd/internal/e2e/slowtest"
)

// TestShippedRules plays the death of a reader with each rule of examples/ that lowers an instance, on both kinds of
// queue manager. The queue keeps MQ's default persistence.
func TestShippedRules(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	for _, rule := range []struct {
		name, file string
		queue      string // the queue of the rule in its file
		lowered    string // a pattern for the attribute of a lowered instance
	}{
		{"MQQueueDisable", "article.yaml", "DCQ1", `PUT\(DISABLED\)`},
		{"TogglePut", "rules.yaml", "EXAMPLE.PUT", `PUT\(DISABLED\)`},
		{"ToggleRank", "rules.yaml", "EXAMPLE.RANK", `CLWLRANK\(0\)`},
		{"availability", "rules.yaml", "DCQ1", `CLWLPRTY\(0\)`},
	} {
		for _, connect := range []string{"local", "mqi"} {
			t.Run(rule.name+"/"+connect, func(t *testing.T) {
				t.Parallel()
				if connect == "mqi" {
					mqitest.NeedCompiler(t)
				}
				p := scriptParams("testdata/shipped")
				setup := p.Setup
				p.Setup = func(e *testscript.Env) error {
					e.Setenv("FILE", rule.file)
					e.Setenv("QUEUE", rule.queue)
					e.Setenv("LOWERED", rule.lowered)
					e.Setenv("CONNECT", connect)
					if connect == "local" {
						return setup(e)
					}
					library, helper, err := standIn.Make()
					e.Setenv("CONNECT", "mqi, mqi: {library: '"+library+"', helper: '"+helper+"'}")
					return errors.Join(err, setup(e), enforceAuthorities(e))
				}
				testscript.Run(t, p)
			})
		}
	}
}
