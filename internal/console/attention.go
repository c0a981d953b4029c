package console

import (
	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/internal/judgement"
)

// Attention returns the overview's conclusion, for the status.
func (c *Console) Attention() *httpapi.Attention { return c.Judgement().Attention() }

// Judgement judges the daemon's present state. It leaves out the items that are certainly normal.
func (c *Console) Judgement() *judgement.Judgement { return c.snapshots.judge(c.source.BriefFacts()) }

// QueueNotes returns the notes for the peers. They poll often, so they share a result for a moment. The map must not
// be modified.
func (c *Console) QueueNotes() map[string]judgement.QueueNote { return c.snapshots.notesByQueue() }
