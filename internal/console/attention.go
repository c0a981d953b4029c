package console

import (
	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/internal/judgement"
)

// Attention summarizes the daemon's own problems for its status. It asks no member, because members read the status.
func (c *Console) Attention() *httpapi.Attention {
	return c.snapshots.judgeWithProtection(c.source.BriefFacts()).Attention()
}

// Judgement evaluates the daemon's current state. It skips the items that are known to be normal.
func (c *Console) Judgement() *judgement.Judgement { return c.snapshots.judge(c.source.BriefFacts()) }

// QueueNotes returns the summary of each queue that the daemon reports to its peers. Peers poll often, so the
// result is cached for notesTTL. The caller must not modify the map.
func (c *Console) QueueNotes() map[string]judgement.QueueNote { return c.snapshots.notesByQueue() }
