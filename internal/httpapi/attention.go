package httpapi

// Attention is the daemon's conclusion on whether a person is needed. The console's headline shows the same.
type Attention struct {
	// Good is set only if no problem needs a person, no message waits on an unserved instance, and nothing is unknown.
	Good     bool   `json:"good"`
	Headline string `json:"headline"`
	More     string `json:"more"`
	// NeedYou counts the problems of this queue manager and its daemon that need a person.
	NeedYou int `json:"need_you"`
	// Elsewhere counts the other instances of this queue manager's queues that need a person.
	Elsewhere int `json:"elsewhere"`
	// Problems lists the first 50 of both kinds, those of this queue manager first.
	Problems []Concern `json:"problems"`
}

// Concern is one problem that needs a person.
type Concern struct {
	QMgr      string `json:"qmgr"`
	Item      string `json:"item"`      // "" for a problem of the daemon
	Situation string `json:"situation"` // "" for a problem of the daemon or of another instance
	Note      string `json:"note"`      // the cause in a few words
	Problem   string `json:"problem"`
	Did       string `json:"did"`
	Helps     string `json:"helps"`
}
