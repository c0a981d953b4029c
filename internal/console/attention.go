package console

import (
	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/internal/judgement"
)

// Attention returns the overview's conclusion, for the status.
func (c *Console) Attention() *httpapi.Attention { return c.Judgement().Attention() }

// Judgement judges the daemon's present state. It leaves out the items that are certainly normal.
func (c *Console) Judgement() *judgement.Judgement { return c.snapshots.judge(c.source.BriefFacts()) }

// NeedsPerson returns a note for each queue whose local instance needs a person. Peers poll often, so they share a
// result for a moment. The map must not be modified.
func (c *Console) NeedsPerson() map[string]string { return c.snapshots.notesByQueue() }
