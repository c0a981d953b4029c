package triage

import (
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/alerting/catalog"
	"github.com/situationd/situationd/internal/alerting/incident"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/util/wording"
)

// isDiskSlow reports whether the embedded queue manager has said that its syncs are slow.
func (j *Judgement) isDiskSlow() bool {
	return slices.ContainsFunc(j.Warnings, func(w apitype.Warning) bool { return w.Code == catalog.DiskSlow })
}

// diskDelaysReader reports whether a slow disk explains the state of a reader. Each commit waits for a sync.
func (j *Judgement) diskDelaysReader(reader incident.Reader) bool {
	return isBehind(reader) && j.isDiskSlow()
}

// isBehind reports whether a reader is connected, but does not keep up.
func isBehind(reader incident.Reader) bool {
	return reader == incident.ReaderSlow || reader == incident.ReaderStalled
}

// diskDelaysSamples reports whether a slow disk explains a problem. Each answer waits for the syncs before it.
func (j *Judgement) diskDelaysSamples(code string) bool {
	return slices.Contains([]string{catalog.NoAnswer, catalog.SampleOverdue, catalog.SlowSamples, catalog.TooSlow}, code) && j.isDiskSlow()
}

// memberDiskHangs reports whether the embedded queue manager has refused the last sample because its disk hangs.
func (j *Judgement) memberDiskHangs() bool {
	return strings.Contains(j.Runner.SampleErr, j.QMgr+wording.DiskHangs)
}

func (j *Judgement) slowDiskStep() Text {
	return Text{Plain("Check the disk of " + j.QMgr + " first. It is slow, and readers and samples wait for it.")}
}
