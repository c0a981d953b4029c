package apitype

import "time"

// Warning reports a setting that looks fine but has no effect, such as a rule that matches no queue.
type Warning struct {
	Code      string    `json:"code"`      // of its kind, as in docs/reference/findings.md
	Situation string    `json:"situation"` // empty if the warning is not about a situation
	Text      string    `json:"text"`
	Since     time.Time `json:"since"`
	// Partner is the unreachable queue manager that the warning is about, or "".
	Partner string `json:"-"`
	// Next replaces the next step of the warning's kind, unless it is "".
	Next string `json:"-"`
	// Command completes Next, or is "".
	Command string `json:"-"`
}

// Same reports whether two warnings are equal, apart from Since.
func (w *Warning) Same(o *Warning) bool {
	return w.Code == o.Code && w.Situation == o.Situation && w.Text == o.Text
}
