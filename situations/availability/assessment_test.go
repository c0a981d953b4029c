package availability

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/situations/availability/availabilitytest"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/sample"
)

var minute = LimitsOf(time.Minute, false)

func read(s *availabilitytest.Sample) Reading {
	var e formula.Evaluation
	e.Load(&s.Row, 0)
	reading, _ := Read(&e, s.At)
	return reading
}

// assessAll returns the assessment after each sample, with a max_wait of one minute.
func assessAll(samples string) (all []Assessment) {
	var a Assessment
	var sample availabilitytest.Sample
	for _, text := range availabilitytest.Words(samples) {
		sample = sample.Next(text)
		a = Assess(&a, new(read(&sample)), &minute)
		all = append(all, a)
	}
	return all
}

// TestAssess checks the assessment after each sample. Samples are ten seconds apart and are written
// READERS/DEPTH/MSGAGE/QTIME plus flags; see availabilitytest. A suffix xN repeats a word N times. In want, a
// lowercase word is the state of a served instance, and an uppercase word is the reason why it is unserved.
//
// Leftovers are old messages that a working reader skips, for example because it uses a selector.
func TestAssess(t *testing.T) {
	t.Parallel()
	reasons := map[Reason]string{
		NoReader: "NONE", ReaderLeft: "LEFT", GetDisabled: "DISABLED", OldWithoutReader: "ABANDONED", HungReader: "HUNG",
		MissedPoll: "MISSED", TriggerStartedNone: "IDLE",
	}
	served := map[sample.ServiceState]string{keepsUp: "ok", busy: "busy", behind: "behind"}
	const polled45 = "0/0/0g 0/1/9 0/2/19 0/3/29 0/0/0g " // a polling reader that was away for 40 s
	for _, tc := range []struct{ name, samples, want string }{
		{"a reader ends", "1/0 0/0 0/5", "ok NONE NONE"},
		{"the last get of a reader that ended counts once", "1/0/0gx7 0/1/2g 0/5/12", "okx7 busy NONE"},
		{"a newly connected reader is busy", "0/0 1/0 1/0 1/0", "NONE busy busy ok"},
		{"GET is disabled", "1/0d 1/3d", "DISABLEDx2"},
		{"time under GET(DISABLED) does not count as a hung reader", "1/3/40d 1/3/50d 1/3/60", "DISABLEDx2 behind"},
		{"a falling depth shows a get without MONQ", "0/9 0/4 0/4", "NONE busy NONE"},
		{"with MONQ a falling depth is expiry", "0/9/1 0/4/1", "NONEx2"},
		{"the mover does not count as a reader", "0/9 0/0m 0/0", "NONEx3"},
		{"the mover does not count as a polling reader", "0/9/5 0/0/0m 0/0/0", "NONEx3"},
		{"old messages and no reader", "0/3/20 0/6/30 0/0/0m", "NONE ABANDONED NONE"},
		{"without MONQ a queue with messages is busy", "1/0 1/1 1/200x4", "ok busyx5"},

		{"the age counts, not the depth", "1/5/1g 1/90/14g 1/9/15g 1/9/29g 1/9/30g 1/4/20g", "ok ok busy busy behind busy"},
		{"a batch that shrinks", "1/250/10/9g 1/200/20/19g 1/150/30/29g 1/100/40/39g", "ok busy behind behind"},
		{"a batch behind a very slow reader", "1/9/10/0g 1/9/20/0 1/8/30/6g 1/8/40/6", "ok busy behind behind"},
		{"a loop of backouts", "1/1/10/9g 1/1/20/19g 1/1/30/29g 1/1/40/39g", "ok busy behind behind"},
		{"a reader returns to a backlog", "0/10/40 1/35/50 1/20/50g", "ABANDONED behind behind"},
		{"a full queue's reader hangs", "1/0/0g 1/99/9 1/99/19 1/99/29 1/99/39", "ok ok busy busy HUNG"},
		{"a reader has never got a message", "1/3/40n", "HUNG"},
		{"a new reader gets a grace period", "0/3/40x4 1/3/50x4", "ABANDONEDx4 behindx3 HUNG"},
		{"MONQ is turned off", "1/3/40n 1/3", "HUNG busy"},
		{"a get ends a stall", "1/2/10 1/4/20 1/6/30 1/5/35g", "ok busy HUNG behind"},
		{"a new connection ends a stall", "1/2/20 1/6/30 1/6/40 0/0/0m 1/0/0", "busy behind HUNG NONE busy"},
		{"expiry ends a stall", "1/2/20 1/6/30 1/6/40 1/0/0", "busy behind HUNG ok"},
		{"expiry does not end a stall in a unit of work", "1/0/1gu 1/1/11u 1/2/21u 1/3/31u 1/0/41u", "ok ok busy HUNGx2"},
		{"a move does not end a stall", "1/2/20 1/6/30 1/6/40 1/0/0m 1/0/0", "busy behind HUNGx3"},
		{"a move does not make a slow reader count as hung", "1/9/30g 1/8/31mx5", "behindx6"},

		{"leftovers", "1/2/900/0g 1/3/910/0g 1/2/920/0g 1/2/930/0x9", "okx12"},
		{"leftovers that come and expire", "1/30/300/0g 1/31/299/0g 1/33/300/0g 1/34/298/0g 1/36/300/0g", "okx5"},
		{"a message becomes a leftover", "1/1/10/0g 1/1/20/0g 1/1/30/0g 1/1/40/0x5", "okx8"},
		{"a reader hangs beside leftovers", "1/2/900/0g 1/2/910/0 1/3/920/0 1/3/930/0 1/3/940/0", "ok ok ok busy HUNG"},
		{"a reader slows down beside leftovers", "1/2/900/0g 1/9/910/5g 1/14/920/15g 1/20/930/20g 1/25/940/25g", "ok ok ok busy behind"},
		{"without QTIME an old message is a backlog", "1/2/900g 1/2/910g", "behindx2"},
		{"without a get an old message is no leftover", "1/2/10/0 1/2/20/0 1/2/30/0", "ok busy HUNG"},
		{"the mover's gets do not turn old messages into leftovers", "1/3/30/20g 1/1/40/0m 1/1/50/0", "behindx3"},
		{"the mover's gets create no leftovers after a daemon restart", "1/1/900/0m", "HUNG"},
		{"leftovers stay leftovers despite the mover's QTIME", "1/3/900/0g 1/2/910/40m 1/2/920/40x4", "okx6"},
		{"a reader's long QTIME turns leftovers into a backlog", "1/9/900/0g 1/8/910/20g 1/7/920/99g 1/6/930/99g", "ok ok busy behind"},
		{"leftovers expire while new messages wait", "1/2/900/0g 1/2/5/0 1/2/15/0 1/2/25/0 1/2/35/0", "ok ok busy busy HUNG"},
		{"a message that a reader is processing is not waiting", "1/0/1gu 1/0/11u 1/0/21u 1/0/31u", "okx4"},
		{"a pool backs out all its messages", "3/0/29/25guuu 3/0/39/35guuu 3/0/49/45guuu 3/0/0g", "ok behindx2 ok"},
		{"so it does at the first sample", "3/0/99/90guuu", "behind"},
		{"each of its attempts is long", "2/0/80/60guu 2/0/90/65guu 2/0/100/65uu 2/0/110/65uu", "behindx4"},
		{"a message is between two gets, and the browse misses it", "3/0/39/35guuu 3/1/49/45guu@0", "behindx2"},
		{"a slow inquiry distorts their age", "3/0/42/35guuu 3/0/49/45guuu", "behindx2"},
		{"a pool has one long job", "3/0/29/0guuu 3/0/39/0guuu", "okx2"},
		{"a pool has the end of a backlog in hand", "3/9/40/35guuu 3/0/42/35guuu", "behind ok"},
		{"a pool returns to old messages", "0/3/50 3/0/60/59guuu", "ABANDONED busy"},
		{"a message that is backed out repeatedly is waiting", "1/0/29gu 1/0/39gu 1/0/0g", "ok behind ok"},
		{"a put on a queue that was never read", "1/1/40Un", "ok"},
		{"uncommitted puts", "1/0/0 1/1/5U 1/5/15U 1/9/25U 1/14/35U 1/14/45U 1/0/0", "okx7"},
		{"uncommitted puts start waiting at their commit", "1/0/0 1/9/5U 1/9/15U 1/9/25U 1/9/35", "okx5"},
		{"the mover's unit of work is not an uncommitted put", "0/2/30 0/1/40mu 0/1/50", "ABANDONEDx3"},
		{"a batch of uncommitted gets is not mistaken for puts", "1/0/1guuu 1/1/11uuu 1/2/21uuu 1/3/31uuu", "ok ok busy HUNG"},
		{"an uncommitted get is not mistaken for a put", "1/0/1gu 1/1/11u 1/1/21u 1/1/31u", "ok ok busy HUNG"},

		{"a waiting reader proves leftovers", "1/2/900/0gw 1/2/910/0gh 1/2/920/0ghx9", "okx11"},
		{"starved messages are no leftovers", "1/5/10/0g 1/9/20/0gh 1/14/30/0gh", "ok busy behind"},
		{"nor if their pile stands still", "1/9/10/0g 1/9/20/0gh 1/9/30/0gh", "ok busy behind"},
		{"at a start, skipped messages begin to wait", "1/2/900/0gh 1/2/910/0gh 1/2/920/0gh 1/2/930/0gh", "ok ok busy behind"},
		{"a busy reader is seen waiting at last", "1/2/900/0gh 1/2/910/0gh 1/2/920/0gh 1/2/930/0gw 1/2/940/0gh", "ok ok busy ok ok"},
		{"an idle selective reader does not excuse a slow one", "1/9/20/18gw 1/9/30/28gw", "busy behind"},
		{"a waiting reader that gets nothing proves nothing", "1/2/10/0 1/2/20/0w 1/2/30/0w", "ok busy HUNG"},
		{"a long job in a reader's hand", "1/9/20/20guh@20 1/9/50/20guh@20 1/9/90/20guh@8", "busy busy ok"},
		{"long jobs on an empty queue", "1/0/90/20guu 1/0/100/20guu", "okx2"},
		{"a backlog beside a long job", "1/9/50/20guh@20 1/9/60/25guh@30", "busy behind"},
		{"a hang counts from the first waiting message", "1/0/1gu 1/0/11u 1/1/21uh@2 1/2/31uh@12 1/3/41uh@22 1/4/51uh@32", "okx4 busy HUNG"},

		{"a steady reader leaves", "1/0/0g 0/1/1gD 0/0/0mD 1/0/0R", "ok LEFTx2 busy"},
		{"the pulses do not judge a polling reader", "0/0/0 0/0/0g 1/1/0gx4 0/1/1gD", "NONE busyx6"},
		{"half full is behind", "1/49/1gf 1/50/1gf 1/100/2gf 1/49/1gf", "ok behind behind ok"},
		{"half full without a get", "1/0/0gf 1/60/9f 1/0/0mf", "ok HUNGx2"},
		{"a batch has just filled half", "1/0/0gf 1/60/4f", "ok behind"},
		{"half full, and a get came after the oldest message", "1/9/9Gf 1/60/19Gf", "ok behind"},
		{"half full without a reader", "1/0/0gf 0/50/2gf", "ok NONE"},
		{"leftovers do not fill the queue", "1/60/900/0gfw 1/79/910/0gfh 1/80/920/0gfh", "ok ok behind"},
		{"uncommitted puts do not fill it", "1/0/0f 1/90/5Uf", "ok ok"},
		{"without MONQ it is only busy", "1/90f", "busy"},

		{"a polling reader on an idle queue", "0/0/0 0/0/0g 0/0/0x9 0/1/12", "NONE busyx11"},
		{"a polling reader dies", "0/0/0 0/0/0g 0/2/15 0/4/25 0/6/35 0/0/0m", "NONE busyx3 MISSEDx2"},
		{"a polling reader returns after a missed poll", "0/0/0 0/0/0g 0/2/15 0/4/25 0/6/35 0/0/0g", "NONE busyx3 MISSED busy"},
		{"a slow polling reader is allowed its period", polled45 + "0/1/9 0/2/19 0/3/29 0/4/39 0/5/49", "NONEx4 busyx5 MISSED"},
		{"idle time does not lengthen the period", polled45 + "0/0/0x9 0/0/0g 0/1/9 0/1/19 0/1/29 0/1/39 0/1/49", "NONEx4 busyx15 MISSED"},
		{"a long poll may delay the next one", "0/0/0g 0/1/9 0/2/19 1/3/19g 1/2/9g 0/0/0g 0/1/9 0/2/19 0/3/29 0/4/39 0/5/49", "NONEx3 busyx7 MISSED"},
		{"the pause after a long poll is not the period", "0/0/0g 0/1/9 0/2/19 1/3/19g 1/2/9g 0/0/0g 0/0/0g 0/1/9 0/2/19 0/3/29 0/4/39 0/5/49", "NONEx3 busyx8 MISSED"},
		{"one short pause hardly shortens the period", polled45 + "0/0/0g 0/1/9 0/2/19 0/3/29 0/4/39", "NONEx4 busyx6"},
		{"an unknown period defaults to max_wait", "0/0/0x9 0/0/0g 0/1/9 0/2/19 0/3/29 0/4/39 0/5/49 0/6/59 0/7/69", "NONEx9 busyx7 MISSED"},
		{"a reader polls too seldom", "0/1/10 0/2/20 0/3/30x5 0/0/0g 0/1/20 0/2/30", "NONEx2 ABANDONEDx5 busyx2 behind"},
		{"samples catch the reader during each poll", "0/0/0g 0/2/10 1/2/9g 1/1/2g 0/0/0g 0/1/9 0/2/19", "NONEx2 busyx5"},
		{"a reader that stays away long and crashes does not poll", "0/0/0x9 1/0/0g 0/0/0 0/0/0", "NONEx9 busy NONEx2"},
		{"a reader's restart is not a poll", "1/0/0g 0/1/5 1/1/0gx7 0/0/0", "ok NONE busyx2 okx5 NONE"},
		{"a steady reader restarts, and soon dies", "1/0/0gx7 0/1/5 1/0/0g 0/2/3g 0/4/13", "okx7 NONE busyx2 NONE"},
		{"a steady reader restarts into a small backlog", "1/0/0gx7 0/1/5 1/3/2gx3", "okx7 NONE busyx2 ok"},
		{"a connection without gets is not a poll", "1/0/0 0/0/0x2 1/0/0 0/0/0", "ok NONEx2 busy NONE"},
		{"one poll takes a long time", "0/0/0 0/0/0g 1/1/0gx8 0/0/0", "NONE busyx7 okx2 busy"},
		{"a long poll that ends with the backlog", "1/0/0g 0/1/5 0/2/15 1/3/14gx7 1/0/0gx2 0/1/1gD 0/2/11D", "ok NONEx2 busyx11"},
		{"a long stay that ends with a backlog", "1/0/0g 0/1/5 0/2/15 1/3/14gx9 0/3/14gD", "ok NONEx2 busyx9 LEFT"},
		{"a long stay without a backlog", "1/0/0g 0/1/5 0/2/15 1/3/14gx6 1/1/0gx3 0/1/1gD", "ok NONEx2 busyx8 ok LEFT"},
		{"a long poll ends with an empty queue and work in hand", "1/0/0g 0/1/5 0/2/15 1/3/14gx6 1/0/3/4gux3 0/1/1gD", "ok NONEx2 busyx10"},
		{"a reader that gets each message at once does not poll", "1/0/0g 0/1/5 0/2/15 1/3/14gx6 1/0/3/0gux3 0/1/1gD", "ok NONEx2 busyx8 ok LEFT"},
		{"nor does one with an idle thread", "1/0/0g 0/1/5 0/2/15 2/3/14gx6 2/0/3/4gux3 0/1/1gD", "ok NONEx2 busyx8 ok LEFT"},
		{"no poll lasts ten minutes", "1/0/0g 0/1/5 0/2/15 1/3/2gx61", "ok NONEx2 busyx60 ok"},
		{"the time until the first poll is not the period", "0/0/0n 0/0/0g 0/1/9 0/2/19 0/3/29 0/4/39 0/5/49 0/6/59", "NONE busyx6 MISSED"},
		{"the first poll after MONQ was turned on", "0/1/5n 0/2/15n 1/3/14g 1/1/4g 0/0/0g 0/1/9 0/2/19", "NONEx2 busyx5"},
		{"a polling reader stays on the empty queue", "0/0/0 0/0/0g 1/0/0x3 0/0/0", "NONE busyx3 ok NONE"},
		{"two samples catch a reader polling the empty queue", "0/0/0 0/0/0g 1/0/0x2 0/0/0", "NONE busyx4"},
		{"a dead polling reader's messages expire", "0/0/0 0/0/0g 0/2/15 0/4/25 0/6/35 0/0/0", "NONE busyx3 MISSEDx2"},
		{"a polling reader leaves old messages", "0/0/0 0/0/0g 0/5/25g 0/6/35", "NONE busyx2 behind"},
		{"the period counts from the get", "0/0/0g 0/1/9 0/2/19 0/3/29 0/0/0G 0/1/9 0/2/19 0/3/29 0/4/39", "NONEx4 busyx4 MISSED"},
		{"the wait for the next poll counts from the get", polled45 + "0/1/9 0/2/19 0/3/29 0/1/8G 0/2/18 0/3/28 0/4/38 0/5/48", "NONEx4 busyx8 MISSED"},
		{"waiting messages lengthen the period", "0/0/0 0/0/0gx2 0/1/9 0/2/19 0/0/0g 0/1/9 0/2/19 0/3/29 0/3/32", "NONE busyx9"},
		{"an outage lengthens the period only briefly", "0/1/30x9 0/0/0gx2 0/1/15 0/2/25 0/3/35", "ABANDONEDx9 busyx4 MISSED"},
		{"a short connection after an outage is not a poll", "0/1/30x9 1/1/99g 0/0/0g 0/0/0", "ABANDONEDx9 behind busy NONE"},
		{"no polling without LGETTIME", "0/9/1n 0/4/1n 0/4/1n", "NONE busy NONE"},
		{"MONQ is turned off for a polling reader", "0/0/0 0/0/0g 0/0", "NONE busy NONE"},
		{"GET is disabled for a polling reader", "0/0/0 0/0/0g 0/0/0d", "NONE busy DISABLED"},
		{"no polling without MONQ", "0/5 0/0 0/0", "NONE busy NONE"},

		{"a triggered reader has max_wait to start", "0/0/0t 0/5/15t 0/5/25t 0/5/35t 0/5/45t 0/9/60t 0/0/0mt", "ok busyx4 IDLE ok"},
		{"a triggered reader does not poll", "0/0/0t 0/0/0gt 0/0/0t", "okx3"},
		{"a triggered reader leaves old messages", "0/5/55gt 0/6/65t", "busy behind"},
		{"a depth trigger", "0/4/900tbx8 0/5/980t", "okx9"},
	} {
		var got []string
		for _, a := range assessAll(tc.samples) {
			got = append(got, reasons[a.Reason]+served[a.State])
		}
		if got, want := strings.Join(got, " "), strings.Join(availabilitytest.Words(tc.want), " "); got != want {
			t.Errorf("%s: %s\n got %s\nwant %s", tc.name, tc.samples, got, want)
		}
	}
}

func TestAssess_AMoveDoesNotMakeHeldMessagesWait(t *testing.T) {
	t.Parallel()
	for samples, want := range map[string]int{
		"1/0/1gu 1/2/11u 1/4/21u 1/6/31u 1/0/41mu":         0,
		"1/0/1gu 1/2/11u 1/4/21u 1/6/31u 1/0/41mu 1/0/51u": 0,
		"2/0/1guu 2/2/11uu 2/4/21uu 2/6/31uu 2/0/41/30muu": 0,
		"1/6/31gu 1/0/41mu":                                1, // these readers back out
		"2/6/31/30guu 2/0/41/30muu":                        1,
	} {
		all := assessAll(samples)
		if got := all[len(all)-1].Backlog.Count; got != want {
			t.Errorf("%s: %d messages wait, want %d", samples, got, want)
		}
	}
}

func TestAssess_LongLivedReaderLeavesNothingToStore(t *testing.T) {
	t.Parallel()
	all := assessAll("1/3/5g 0/0/0 1/1/0gx8")
	if first, last := all[2].StoredFacts(), all[len(all)-1].StoredFacts(); !first.LeftQuickly || last != (StoredFacts{}) {
		t.Errorf("the findings are %+v, and in the end %+v", first, last)
	}
}

// A daemon that starts during a long poll must give the instance a trial later, or it would stay lowered forever.
func TestAssess_AReaderThatWasNeverIdleMayPoll(t *testing.T) {
	t.Parallel()
	for samples, want := range map[string]bool{
		"1/0/3/4gux9 0/0/0g":                    true,
		"1/0/3/4gu 1/0/0/4g 1/0/3/4gux7 0/0/0g": false,
		// These get outside syncpoint, so UNCOM does not show their work.
		"1/0/0/4gx9 0/0/0g":                    true,
		"1/1/0/4gu 1/0/0/4gx8 0/0/0g":          true, // an uncommitted put
		"1/0/0/0gx9 0/0/0g":                    false,
		"1/0/0/4g 1/0/0/4x3 1/0/0/4gx5 0/0/0g": false,
	} {
		if all := assessAll(samples); all[len(all)-1].Pattern.LeftQuickly != want {
			t.Errorf("%s: want %v", samples, want)
		}
	}
}

func TestAssess_AnEarlyMoveDoesNotHideAPoll(t *testing.T) {
	t.Parallel()
	const poll = "1/3/9gx4 "
	var s Series
	for _, a := range assessAll(poll) {
		s.Add(&a.Latest, true, &minute)
	}
	s.Add(&assessAll(poll + "0/1/1gD")[4].Latest, false, &minute)
	s.Add(&assessAll(poll + "0/0/0mD")[4].Latest, true, &minute)
	if !s.Newest.Pattern.LeftQuickly {
		t.Error("the reader no longer seems to poll, so its instance would get no trial")
	}
}

func TestAssess_APollMayComeLateAfterARestart(t *testing.T) {
	t.Parallel()
	var s Series
	s.scheduled.setFacts(StoredFacts{Polling: true, Period: 20 * time.Second})
	for _, a := range assessAll("0/0/0g 0/1/9 0/2/19 0/3/29 0/4/39 0/5/49") {
		s.Add(&a.Latest, true, &minute)
		if want := a.Latest.OldestAge < 45*time.Second; s.Newest.IsServed() != want {
			t.Errorf("after %v: %s", a.Latest.OldestAge, s.Newest.State)
		}
	}
}

func TestAssess_OnlyAPollingReaderPollsTooSeldom(t *testing.T) {
	t.Parallel()
	polls, returned := assessAll("0/1/30x9 0/0/0g")[9], assessAll("0/1/30x9 1/0/0g")[9]
	if !polls.Pattern.PollsTooSeldom(&minute) || polls.Pattern.PollsTooSeldom(new(LimitsOf(time.Minute, true))) || returned.Pattern.PollsTooSeldom(&minute) {
		t.Errorf("%+v\n%+v", polls.StoredFacts(), returned.StoredFacts())
	}
}

func TestAssess_OnlyAReaderThatEmptiesTheQueueIsReportedAsPolling(t *testing.T) {
	t.Parallel()
	for samples, want := range map[string]bool{"0/0/0 0/1/2g": true, "0/1/2 0/2/12g": false, "0/0/0 0/0/0g 1/5/9g": true, "0/0/0 0/0/0": false} {
		if all := assessAll(samples); all[len(all)-1].emptiesByPolling() != want {
			t.Errorf("%s: want %v", samples, want)
		}
	}
}

// A reader that is connected at the first sample is steady. After a gap it needs three samples.
func TestAssess_ReaderBecomesSteady(t *testing.T) {
	t.Parallel()
	var a Assessment
	var steady []bool
	for i, readers := range []int{1, 0, 1, 1, 0, 1, 1, 1} {
		a = Assess(&a, &Reading{At: time.Unix(int64(10*i+1), 0), Readers: readers, SinceGet: -1}, &minute)
		steady = append(steady, !a.Pattern.WasRecentlyAbsent())
	}
	if want := []bool{true, false, false, false, false, false, false, true}; !slices.Equal(steady, want) {
		t.Errorf("steady: %v", steady)
	}
}

func TestAssess_LearnsThePeriodDespiteAnUnreliableGetTime(t *testing.T) {
	t.Parallel()
	for name, distort := range map[string]func(*Reading){
		"the get follows a move at once": func(r *Reading) {
			r.MovedAt = r.At.Add(-availabilitytest.Interval - time.Millisecond)
			r.SinceGet = availabilitytest.Interval - time.Second
		},
		"the queue manager's clock is ten minutes behind": func(r *Reading) { r.SinceGet += 10 * time.Minute },
	} {
		previous := assessAll("1/0/0g 0/1/5 0/1/15")[2]
		current := assessAll("1/0/0g 0/1/5 0/1/15 0/0/0g")[3].Latest
		distort(&current)
		a := Assess(&previous, &current, &minute)
		if a.Pattern.Period < 20*time.Second || a.Pattern.Period > 35*time.Second {
			t.Errorf("%s: the reader was away for 20 to 30 s, but its period is %v", name, a.Pattern.Period)
		}
		if a.Pattern.connection.lastSeenAt.Before(previous.Latest.At) || a.Stall.activeAt.Before(previous.Latest.At) {
			t.Errorf("%s: the get is dated before the previous sample: %v and %v", name, a.Pattern.connection.lastSeenAt, a.Stall.activeAt)
		}
	}
}

// LGETTIME is blank from the start of a queue manager until the first get.
func TestAssess_TheFirstGetEndsAStall(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		name          string
		missingBefore []string
		sinceGet      time.Duration
		want          Reason
	}{
		{"between two samples", nil, time.Second, ReaderOpen},
		{"in the second of the earlier sample", nil, availabilitytest.Interval, ReaderOpen},
		{"on a queue manager whose clock is behind", nil, 10 * time.Minute, ReaderOpen},
		{"an old get whose time zone was unknown does not", []string{"LGETTIME"}, 10 * time.Minute, HungReader},
	} {
		first := new(availabilitytest.Sample).Next("1/0/0n")
		first.Row.Missing = append(first.Row.Missing, tc.missingBefore...)
		stalled := Assess(&Assessment{Stall: Stall{On: true}}, new(read(&first)), &minute)
		second := read(new(first.Next("1/0/0g")))
		second.SinceGet = tc.sinceGet
		if got := Assess(&stalled, &second, &minute).Reason; got != tc.want {
			t.Errorf("%s: the reason is %v, want %v", tc.name, got, tc.want)
		}
	}
}

func TestWaitClock_StartsWithTheServedHours(t *testing.T) {
	t.Parallel()
	var c waitClock
	a := Assessment{Backlog: Backlog{Count: 9, Wait: 8 * time.Hour}, Latest: Reading{At: availabilitytest.Start, Monitored: true}}
	c.advance(&a, &Limits{AgesCount: true}, false)
	a.Latest.At = availabilitytest.Start.Add(availabilitytest.Interval)
	c.advance(&a, &Limits{AgesCount: true}, true)
	if c.wait != availabilitytest.Interval {
		t.Errorf("messages from before the served hours have waited %s", c.wait)
	}
}

func TestReport_ReaderJustLeft(t *testing.T) {
	t.Parallel()
	for samples, want := range map[string]bool{"1/0/0g 0/0/0g": true, "1/0/0g": false, "0/0/0 0/0/0g": false, "1/5 0/0": false} {
		all := assessAll(samples)
		if got := all[len(all)-1].Report(&minute).ReaderJustLeft; got != want {
			t.Errorf("%s: ReaderJustLeft is %t", samples, got)
		}
	}
}
