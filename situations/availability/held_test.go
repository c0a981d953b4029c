package availability

import (
	"strings"
	"testing"

	"github.com/situationd/situationd/situations/availability/availabilitytest"
	"github.com/situationd/situationd/situations/sample"
)

// heldWord returns P if held messages count as late, and ! if the daemon only warns.
func heldWord(b *trackerBench) string {
	switch {
	case b.LongestWait() > b.rule.MaxWait:
		return "P"
	case b.Newest.HeldGets.IsOn():
		return "!"
	}
	return "."
}

// restarted marks all samples as those of readers that have returned to a deserted queue.
func restarted(samples string) (marked string) {
	for _, word := range availabilitytest.Words(samples) {
		status, units, _ := strings.Cut(word, "#")
		marked += status + "R#" + units + " "
	}
	return marked
}

func TestHeldGets(t *testing.T) {
	t.Parallel()
	const (
		short = "8/0/0g 8/0/0g "
		// Eight listeners get a message each, and never commit.
		dies    = "8/0/5gu 8/0/15u#8/11 8/0/25u#8/21 8/0/35u#8/31 8/0/45u#8/41 8/0/55u#8/51 8/0/65u#8/61 "
		longJob = "8/0/5gu 8/0/15u#1/11 8/0/25u#1/21 8/0/0 "
	)
	for _, tc := range []struct{ name, samples, want string }{
		{"short jobs", short + dies, ".x8 P"},
		{"the heartbeat fails", short + dies + "0/8/0", ".x8 P ."},
		{"a look is missing", short + dies + "8/0/75u", ".x8 P P"},
		{"no job was seen", "8/0/0 " + dies, ".x7 !"},
		{"short jobs of readers that are never idle", "8/0/1guu 8/0/1guu " + dies, ".x8 P"},
		{"a short job that a sample interrupts", "8/0/0 8/0/1gu 8/0/0 " + dies, ".x9 P"},
		{"a sample interrupts it late", "8/0/0 8/0/9Gu 8/0/0 " + dies, ".x9 P"},
		{"two samples interrupt it", "8/0/0 8/0/1gu 8/0/11u 8/0/0 " + dies, ".x10 P"},
		{"a long job without a look", "8/0/0 8/0/9Gu 8/0/19u 8/0/0 " + dies, ".x10 !"},
		{"the mover hides the start of a job", "8/0/0 8/0/1mu 8/0/11u 8/0/0 " + dies, ".x10 !"},
		{"the reader ends after the sample", "8/0/0 8/0/1gu 7/0/0 " + dies, ".x9 !"},
		{"the reader restarts after the sample", "8/0/0 8/0/1gu 8/0/0R " + dies, ".x9 !"},
		{"short jobs behind a backlog", "8/9/20gu#8/1/1 8/9/20gu#8/1/0 8/0/20u#8/11 8/0/70u#8/61", ". . . P"},
		{"a long job was seen", short + longJob + dies, ".x12 !"},
		{"short jobs after a restart of the readers", restarted(short + dies), ".x8 P"},
		{"a long job after a restart of the readers", restarted(short + longJob + dies), ".x12 !"},
		{"a death between two samples is no long job", short + dies + restarted("8/0/0 "+dies), ".x8 P .x7 P"},
		{"jobs as long as these were seen", dies + "8/0/0 " + dies + "8/0/75u#8/71 8/0/85u#8/81", ".x6 ! .x9 !"},
		{"a long job was seen yesterday", short + longJob + "8/0/0x8640 " + dies, ".x8652 !"},
		{"a long job was seen long ago", short + longJob + "8/0/0x9000 " + dies, ".x9012 P"},
		{"an earlier death is no long job", short + dies + "0/0/0 " + dies, ".x8 P .x7 P"},
		{"a reader that ended with its message did no short job", "8/0/0 7/0/0g " + dies, ".x8 !"},
		{"other readers commit", short + "8/0/65gu#4/61/0", ". . !"},
		{"one connection", short + "8/0/65u#1/61", ". . !"},
		{"one long job, and then another", "8/0/0 8/0/65u#1/61 8/0/0 8/0/65u#1/61", ". ! . ."},
		{"a dead client beside a working one, after a restart", "8/0/0 8/0/65u#8/61/30", ". !"},
		{"an old uncommitted put", short + "8/1/90u#0/0", ".x3"},
	} {
		newTrackerBench(sample.RejectRate{}).play(t, tc.name, tc.samples, tc.want, heldWord)
	}
	b := newTrackerBench(sample.RejectRate{})
	b.rule.AgesCount = false
	b.play(t, "behind: ignore", short+dies, ".x9", heldWord)
}
