package apitype

import "github.com/situationd/situationd/internal/alerting/incident"

// Attention summarizes whether a person needs to intervene. The console's headline shows the same summary.
type Attention struct {
	// Good is set only if no problem needs a person, no message waits on an unserved instance, every acting rule can
	// work, and nothing is unknown.
	Good bool `json:"good"`
	// Idle is set if the only reason against Good is that no rule watches anything.
	Idle     bool   `json:"idle,omitempty"`
	Headline string `json:"headline"`
	More     string `json:"more"`
	// NeedYou counts the problems of this queue manager and its daemon that need a person.
	NeedYou int `json:"need_you"`
	// Elsewhere counts the other instances of this queue manager's queues that need a person. In
	// /api/v1/attention it counts the problems of all other members.
	Elsewhere int `json:"elsewhere"`
	// DrainedPeers lists the peers that were drained before they stopped answering.
	DrainedPeers []string `json:"drained_peers,omitempty"`
	// Reminders has the titles of the problems that can wait, but have raised an alert.
	Reminders []string `json:"reminders,omitempty"`
	// Problems lists up to 50 of these problems, local ones first.
	Problems []Concern `json:"problems"`
	// Open lists up to 50 open items of this daemon's custom rules that need no person, such as a planned window.
	Open []Concern `json:"open,omitempty"`
	// OwnIncidents has the titles of the worst incidents that this daemon sees.
	OwnIncidents []string `json:"own_incidents,omitempty"`
	// Incidents lists the incidents of the whole site, worst first. Only /api/v1/attention has this key and the next two.
	Incidents []incident.Incident `json:"incidents,omitzero"`
	// Standing lists the conditions that are no incidents, such as drains, holds and warnings.
	Standing []incident.Line `json:"standing,omitzero"`
	// Coverage counts the members, and the queues by their protection.
	Coverage string `json:"coverage,omitempty"`
}

// Concern is one problem that needs a person.
type Concern struct {
	Code      string `json:"code,omitempty"` // of its kind, as in docs/reference/findings.md
	QMgr      string `json:"qmgr"`
	Item      string `json:"item"`      // "" for a problem of the daemon
	Situation string `json:"situation"` // "" for a problem of the daemon or of another instance
	Note      string `json:"note"`      // the cause in a few words
	Problem   string `json:"problem"`
	Did       string `json:"did"`
	Helps     string `json:"helps"`
	// Custom is set if Situation is a custom rule. Problem then begins with its name.
	Custom bool `json:"custom,omitempty"`
}
