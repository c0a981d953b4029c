package cli

import (
	"encoding/xml"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/ops/replay"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations/rule"
)

func printReplay(env *cmdutil.Env, format string, rules *rule.Set, qmgr string, events []replay.Event) error {
	switch format {
	case "jsonl":
		return nil // the events were printed as they came
	case "json":
		if events == nil {
			events = []replay.Event{}
		}
		return writeJSON(env.Stdout, events)
	case "junit":
		return writeJUnit(env.Stdout, rules, qmgr, events)
	}
	if len(events) == 0 {
		_, err := fmt.Fprintln(env.Stdout, "nothing opened or cleared")
		return err
	}
	t := cmdutil.NewTable(cmdutil.Column{Head: "TIME", Times: true}, cmdutil.Column{Head: "CHANGE"}, cmdutil.Column{Head: "SITUATION", Least: 12}, cmdutil.Column{Head: "ITEM", Least: 12},
		cmdutil.Column{Head: "EDGE"}, cmdutil.Column{Head: "ACTIONS", Wrap: true})
	for i := range events {
		e := &events[i]
		change := string(e.Change)
		if e.Change == replay.Same {
			change = ""
		}
		t.Add(moment(&e.Time), change, e.Situation, e.Queue, string(e.Edge), actionsOf(e))
	}
	width, _ := cmdutil.TerminalSize(env.Stdout)
	return t.Write(env.Stdout, width)
}

func actionsOf(e *replay.Event) string {
	text := strings.Join(e.Actions, ", ")
	if e.Observe && text != "" {
		text = "would " + text
	}
	if e.Held {
		text = strings.TrimSpace(text + " (blocked by a maintenance window)")
	}
	return text
}

// A JUnit report has one test per situation. A test fails if the replay differs from the daemon's decisions.
type (
	junitSuite struct {
		XMLName  xml.Name    `xml:"testsuite"`
		Name     string      `xml:"name,attr"`
		Tests    int         `xml:"tests,attr"`
		Failures int         `xml:"failures,attr"`
		Cases    []junitCase `xml:"testcase"`
	}
	junitCase struct {
		Class   string        `xml:"classname,attr"`
		Name    string        `xml:"name,attr"`
		Failure *junitFailure `xml:"failure"`
		Output  string        `xml:"system-out,omitempty"`
	}
	junitFailure struct {
		Message string `xml:"message,attr"`
		Text    string `xml:",chardata"`
	}
)

func writeJUnit(w io.Writer, rules *rule.Set, qmgr string, events []replay.Event) error {
	suite := junitSuite{Name: "replay " + qmgr}
	places := map[string]int{}
	place := func(name string) *junitCase {
		at, known := places[name]
		if !known {
			at = len(suite.Cases)
			places[name] = at
			suite.Cases = append(suite.Cases, junitCase{Class: qmgr, Name: name})
		}
		return &suite.Cases[at]
	}
	for _, s := range rules.Situations {
		if s.Runs(qmgr) {
			place(s.Name)
		}
	}
	differences := map[string]int{}
	for i := range events {
		e := &events[i]
		c := place(e.Situation)
		line := strings.TrimSpace(fmt.Sprintf("%s %s %s %s %s", e.Time.Format(time.RFC3339), e.Change, e.Queue, e.Edge, actionsOf(e))) + "\n"
		if e.Change == replay.Same {
			c.Output += line
			continue
		}
		if c.Failure == nil {
			c.Failure = &junitFailure{}
			suite.Failures++
		}
		differences[e.Situation]++
		c.Failure.Text += line
		c.Failure.Message = wording.CountAs(differences[e.Situation], "state change differs", "state changes differ") + " from what the daemon decided"
	}
	suite.Tests = len(suite.Cases)
	if _, err := io.WriteString(w, xml.Header); err != nil {
		return err
	}
	encoder := xml.NewEncoder(w)
	encoder.Indent("", "  ")
	if err := encoder.Encode(&suite); err != nil {
		return err
	}
	_, err := io.WriteString(w, "\n")
	return err
}
