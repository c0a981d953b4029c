package killtest

import (
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/e2e/proctest"
)

const mixedMaxWait = 12 * time.Second

// newMixedService starts a service with this build's daemon on QM2, and that of release 0.4.0 on QM3. Only the
// first knows the given keys of `redistribute`. With `confirm: peer`, nothing moves unless the daemons understand
// each other.
func newMixedService(t *testing.T, newKeys string) *service {
	t.Helper()
	if *releaseFolder == "" {
		t.Skip("needs -release")
	}
	t.Parallel()
	return newService(t, protectedQueue,
		daemonSetup{maxWait: mixedMaxWait, redistribute: "{backlog: true, confirm: peer, " + newKeys + "}"},
		daemonSetup{released: true, maxWait: mixedMaxWait, redistribute: "{backlog: true, confirm: peer}"})
}

func TestReleasedPeer_ReaderDies_LoweredMovedAndRestored(t *testing.T) {
	for name, member := range map[string]int{"beside this build": onQM2, "beside 0.4.0": onQM3} {
		t.Run(name, func(t *testing.T) {
			s := newMixedService(t, "early: true")
			kill := map[int]func(){onQM2: s.read(t, onQM2, workOnRequest), onQM3: s.read(t, onQM3, workOnRequest)}
			s.waitHealthy(t)
			stayUntilSteady(mixedMaxWait)
			kill[member]()
			stranded := putOnInstance(t, s.dial(t, member), messageIDs(0, 50, "m"))
			stop := s.sendRequests(t, requestRate)
			s.waitShown(t, member, "CLWLPRTY", "0")
			s.waitShown(t, member, "CURDEPTH", "0")
			s.read(t, member, workOnRequest)
			s.waitRestored(t)
			sent := slices.AppendSeq(stranded, maps.Keys(stop()))
			checkReadOnce(t, sent, s.finish(t))
		})
	}
}

// A daemon of 0.4.0 answers without a list of hops, because it makes none. So a poison message takes its one hop to
// that daemon's instance, and stays there.
func TestReleasedPeer_BackedOutOnce_MovesOneHop(t *testing.T) {
	s := newMixedService(t, "early: true, backed_out: once")
	const poison = "poison"
	work := func(id string) bool { return id != poison }
	s.read(t, onQM2, work)
	s.read(t, onQM3, work)
	s.waitHealthy(t)
	stayUntilSteady(mixedMaxWait)
	sent := putOnInstance(t, s.dial(t, onQM2), []string{poison})
	s.waitShown(t, onQM3, "IPPROCS", "0") // the hop has ended the second reader
	s.read(t, onQM2, work)

	// The daemon of 0.4.0 moves the messages behind the poison message, and leaves that one.
	sent = append(sent, putOnInstance(t, s.dial(t, onQM3), messageIDs(0, 20, "m"))...)
	proctest.WaitFor(t, "the other messages read", func() (bool, error) { return s.readCount() == len(sent)-1, nil })
	s.waitShown(t, onQM3, "IPPROCS", "0") // the move is over
	if left := loggedIDs(t, s.qm[onQM3], "DCQ1"); !slices.Equal(left, []string{poison}) {
		t.Errorf("QM3 has %q, want only the poison message", left)
	}
	s.read(t, onQM3, workOnRequest)
	s.waitRestored(t)
	checkReadOnce(t, sent, s.finish(t))
}
