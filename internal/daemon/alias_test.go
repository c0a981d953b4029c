package daemon

import "testing"

// A person names the alias, and its readers are those of the base queue.
func TestApp_Alias_ReadersAreThoseOfItsBase(t *testing.T) {
	t.Parallel()
	w := newWorld(t, hostedFile, idleRules)
	w.write("qm2.mqsc", "DEFINE QLOCAL(Q)\nDEFINE QLOCAL(BASE)\nDEFINE QALIAS(PAY) TARGET(BASE) CLUSTER(C1)\n")
	d := w.start(Options{Observe: true})
	w.eventually("a sample", func() bool { return d.Ready() == nil })

	if queue, err := d.server.api.resolveBaseQueue("PAY"); err != nil || queue != "BASE" {
		t.Errorf("readers are those of %q, %v", queue, err)
	}
}
