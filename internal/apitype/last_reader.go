package apitype

import (
	"cmp"
	"time"
)

// LastReader is the application that last had a queue open for input.
type LastReader struct {
	Application string    `json:"application"` // APPLTAG; "" if the queue manager did not report it
	User        string    `json:"user"`        // "" if unknown
	Host        string    `json:"host"`        // the client's address; "" for an application on the queue manager's host
	Seen        time.Time `json:"seen"`        // the last sample that showed the application
	Handles     int       `json:"handles"`     // the input handles of all applications in that sample
	Open        bool      `json:"open"`        // the newest sample still shows a reader
}

// Who returns the application's name, user and host as display text.
func (r *LastReader) Who() string {
	if r.Application == "" {
		return "an unknown application"
	}
	return r.Application + ", user " + cmp.Or(r.User, "unknown") + ", host " + cmp.Or(r.Host, "local")
}
