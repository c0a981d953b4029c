package doctor

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/util/wording"
)

// Finding is the result of one check.
type Finding struct {
	State apitype.CheckState `json:"state"`
	Check string             `json:"check"`
	Text  string             `json:"text"`
	// Fix is the command or line that corrects the fault, blank if a person has to decide.
	Fix string `json:"fix"`
	// Queues are all queues that the finding is about. Text names only the first few.
	Queues []string `json:"queues,omitempty"`

	// Item and Cause are set for a problem that the daemon reports about one item.
	Item  string `json:"-"`
	Cause string `json:"-"`
}

// String returns the finding on one line.
func (f Finding) String() string {
	line := fmt.Sprintf("%s: %s: %s", f.State, f.Check, f.Text)
	if f.Fix != "" {
		line += ": " + f.Fix
	}
	return strings.ReplaceAll(line, "\n", " ")
}

// Report has the findings for one configuration file.
type Report struct {
	QMgr     string    `json:"qmgr"`
	Connect  string    `json:"connect"`
	Time     time.Time `json:"time"`
	Findings []Finding `json:"findings"`

	qmgrRights []string
}

// Complete reports whether nothing is missing.
func (r *Report) Complete() bool {
	return !slices.ContainsFunc(r.Findings, func(f Finding) bool { return f.State == apitype.CheckMissing })
}

// Add appends a finding.
func (r *Report) Add(state apitype.CheckState, check, fix, format string, args ...any) {
	r.Findings = append(r.Findings, Finding{State: state, Check: check, Text: fmt.Sprintf(format, args...), Fix: fix})
}

// maxNamed is the number of queues that one line names.
const maxNamed = 5

// queuesMark is the placeholder for the queue names in the text of a grouped finding.
const queuesMark = "\x00"

// grouped merges the findings of queues that have the same text and fix, so that a pattern with
// a thousand queues does not fill the screen. A command that names its queue gets its own line.
type grouped struct {
	findings []Finding
	index    map[[4]string]int
}

func (g *grouped) add(queue string, f Finding) {
	key := [4]string{string(f.State), f.Check, f.Text, f.Fix}
	i, ok := g.index[key]
	if !ok {
		if g.index == nil {
			g.index = map[[4]string]int{}
		}
		i = len(g.findings)
		g.index[key] = i
		g.findings = append(g.findings, f)
	}
	g.findings[i].Queues = append(g.findings[i].Queues, queue)
}

func (g *grouped) addTo(r *Report) {
	for _, f := range g.findings {
		f.Queues = slices.Compact(f.Queues)
		f.Text = strings.ReplaceAll(f.Text, queuesMark, wording.List(f.Queues, maxNamed))
		r.Findings = append(r.Findings, f)
	}
}
