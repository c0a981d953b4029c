package daemon

import "testing"

// When a user asks for the readers of an alias, the daemon uses the alias's base queue.
func TestApp_Alias_ReadersComeFromBaseQueue(t *testing.T) {
	t.Parallel()
	w := newFixture(t, hostedFile, idleRules)
	w.write("qm2.mqsc", "DEFINE QLOCAL(Q)\nDEFINE QLOCAL(BASE)\nDEFINE QALIAS(PAY) TARGET(BASE) CLUSTER(C1)\n")
	d := w.start(Options{Observe: true})
	w.eventually("a sample", func() bool { return d.Ready() == nil })

	if queue, err := d.server.api.resolveBaseQueue("PAY"); err != nil || queue != "BASE" {
		t.Errorf("base queue is %q, want BASE: %v", queue, err)
	}
}
