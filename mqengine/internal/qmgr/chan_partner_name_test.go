package qmgr

import (
	"testing"
	"time"

	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// script runs commands as runmqsc does, with the inserts of the queue manager.
func (n *netNode) script(commands ...string) {
	n.net.t.Helper()
	for _, text := range commands {
		text, _ = mqsc.Inserts(n.name, nil).Expand(text)
		n.ok(text)
	}
}

func TestPartnerName_CompletesTheChannelsName(t *testing.T) {
	t.Parallel()
	w, qm1, _, _ := threeMembers(t)
	qm4 := w.add("QM4")
	join := []string{
		"DEFINE CHANNEL('TO.+QMNAME+') CHLTYPE(CLUSRCVR) CONNAME('" + conname(qm4.addr) + "') CLUSTER(C1) REPLACE",
		"DEFINE CHANNEL('TO.+QMNAME+') CHLTYPE(CLUSSDR) CONNAME('" + conname(qm1.addr) + "') CLUSTER(C1) DESCR('of +QMNAME+') REPLACE",
	}
	qm1.crash()
	qm4.script(join...)
	check(t, "without a partner", qm4.show("DISPLAY CHSTATUS(*)", "CHANNEL", "STATUS"), "TO.+QMNAME+ RETRYING")
	qm4.crash()
	qm4.start()
	qm1.start()
	for range 2 { // the script may run at every start
		w.pass(2 * time.Minute)
		check(t, "senders", qm4.show("DISPLAY CHANNEL(TO.*) TYPE(CLUSSDR) DESCR", "CHANNEL", "DESCR"), "TO.QM1 of QM4")
		check(t, "partner", qm4.show("DISPLAY CLUSQMGR(QM1) ALL", "CHANNEL", "DEFTYPE", "STATUS"), "TO.QM1 CLUSSDRB RUNNING")
		qm4.script(join...)
	}
	_, reason := qm4.open("DCQ1", putNotFixed)
	check(t, "open", reason, mqi.MQRC_NONE)
}

func TestPartnerName_DeleteFindsTheSenderFirst(t *testing.T) {
	t.Parallel()
	qm := newClusterNet(t).add("QM1")
	qm.script(
		"DEFINE CHANNEL('TO.+QMNAME+') CHLTYPE(CLUSRCVR) CONNAME('here') CLUSTER(C1)",
		"DEFINE CHANNEL('TO.+QMNAME+') CHLTYPE(CLUSSDR) CONNAME('nowhere') CLUSTER(C1)",
		"DELETE CHANNEL('TO.+QMNAME+')")
	check(t, "channels", qm.show("DISPLAY CHANNEL(TO.*)", "CHANNEL"), "TO.QM1")
	check(t, "status", qm.show("DISPLAY CHSTATUS(*)", "CHANNEL"), "")
	qm.script("DELETE CHANNEL('TO.+QMNAME+')")
	check(t, "channels", qm.show("DISPLAY CHANNEL(TO.*)", "CHANNEL"), "")
}
