package triage

import (
	"slices"
)

// Notice is a message about the daemon itself that every view shows.
type Notice struct {
	Code     string `json:"code"`     // of its kind, as in docs/reference/findings.md
	Severity string `json:"severity"` // bad or warn
	Title    string `json:"title"`
	Text     Text   `json:"text"`
	NeedsYou bool   `json:"needs_you"` // the headline counts it
}

// Notices returns the messages about the daemon itself, worst first.
func (j *Judgement) Notices() []Notice {
	out := make([]Notice, len(j.findings))
	for i, found := range j.findings {
		n := Notice{Code: found.kind.Code, Severity: "warn", Title: found.kind.Title, Text: found.text, NeedsYou: found.needsYou()}
		if n.NeedsYou {
			n.Severity = "bad"
		}
		if len(found.next) > 0 {
			n.Text = slices.Concat(found.text, Text{Plain(" ")}, found.next)
		}
		n.Text = withHost(slices.Clip(n.Text), j.QMgr)
		out[i] = n
	}
	return out
}
