package apitype

import (
	"fmt"
	"time"

	"github.com/situationd/situationd/actions/decide"
)

// Describe returns the hold on one line.
func (h *Held) Describe() string {
	text := fmt.Sprintf("%s by %s since %s", h.Queue, h.By, h.Since.UTC().Format(time.RFC3339))
	if h.Until != nil {
		text += " until " + h.Until.UTC().Format(time.RFC3339)
	}
	if h.AllowRestore {
		text += ", restoring is allowed"
	}
	if h.Reason != "" {
		text += ": " + h.Reason
	}
	return text
}

// HeldOf converts a hold for the API.
func HeldOf(h *decide.PersonHold) Held {
	out := Held{Queue: h.Queue, By: h.By, Reason: h.Reason, Since: h.Since, AllowRestore: h.AllowRestore, Shared: h.Shared}
	if !h.Until.IsZero() {
		out.Until = &h.Until
	}
	return out
}

// Scope returns the fields of the hold that decide which items it covers, and which release ends it.
func (h *Held) Scope() *decide.PersonHold {
	return &decide.PersonHold{Queue: h.Queue, Reason: h.Reason}
}
