package qmgr

import (
	"slices"
	"testing"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
)

// fillForRestart puts nonpersistent messages on HIGH and NORMAL. The first of each is in a reader's hand, and the last
// is not committed.
func fillForRestart(r *rig) {
	r.define("DEFINE QLOCAL(HIGH) NPMCLASS(HIGH)", "DEFINE QLOCAL(NORMAL)")
	c := r.connect(1, "app")
	for _, name := range []string{"HIGH", "NORMAL"} {
		h := r.open(c, name, in|out)
		r.put(c, h, "got", nonpersistent)
		r.put(c, h, "persistent", persistent)
		r.put(c, h, "waiting", nonpersistent)
		r.put(c, h, "uncommitted", nonpersistent, inUnit)
		r.must(c, getReq(h, mqi.MQGMO_SYNCPOINT))
	}
}

func (r *rig) drainQueue(name string) string {
	c := r.connect(2, "drain")
	defer r.step(Disconnect{Conn: c})
	return r.drain(c, r.open(c, name, in))
}

func TestNPMClass_HighOutlastsAnOrderlyRestart(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	fillForRestart(r)
	for range 2 {
		r.step(End{})
		r.crash()
	}
	c := r.connect(1, "app")
	first := r.must(c, getReq(r.open(c, "HIGH", mqi.MQOO_BROWSE), mqi.MQGMO_BROWSE_FIRST)).Result.(*api.GetResult)
	check(t, "the persistence", first.MD.Persistence, mqi.MQPER_NOT_PERSISTENT)
	check(t, "HIGH", r.drainQueue("HIGH"), "got persistent waiting")
	check(t, "NORMAL", r.drainQueue("NORMAL"), "persistent")
	r.crash()
	check(t, "HIGH after its gets", r.drainQueue("HIGH"), "")
}

func TestNPMClass_LosesMessagesOtherwise(t *testing.T) {
	t.Parallel()
	for name, before := range map[string]func(*rig){
		"a crash": func(*rig) {},
		"a full disk": func(r *rig) {
			r.step(Space{Low: true})
			r.step(End{})
			check(t, "it is logged", slices.ContainsFunc(r.log, func(e LogEntry) bool { return e.ID == mqi.NonpersistentLost }), true)
		},
		"an ALTER after a restart": func(r *rig) {
			r.step(End{})
			r.crash()
			r.define("ALTER QLOCAL(HIGH) NPMCLASS(NORMAL)")
			r.step(End{})
		},
	} {
		r := newRig(t)
		fillForRestart(r)
		before(r)
		r.crash()
		check(t, name, r.drainQueue("HIGH"), "persistent")
	}
}
