package gameday

import (
	"strconv"
	"time"

	"github.com/situationd/situationd/internal/alerting/notify"
	"github.com/situationd/situationd/mqengine/local"
)

const (
	silenceTime = 8 * time.Minute // longer than IBM's heartbeat needs to fail
	// turnTime is the longest wait on the embedded cluster, for a request that is not in doubt.
	turnTime = 5 * time.Second
)

// The sites of the silent outages. The gateway has a daemon, because only it sees the requests in doubt.
var (
	ibmHeartbeat     = site{instances: 3, watchedGateway: true, canFallSilent: true, every: time.Second}
	advisedHeartbeat = site{instances: 3, watchedGateway: true, canFallSilent: true, every: time.Second, channels: "HBINT(15)"}
	embeddedCluster  = site{instances: 3, watchedGateway: true, canFallSilent: true, every: time.Second, channels: "KAINT(2)", embedded: true}
)

// silentOutages are those in which a host sends nothing, and no connection is reset.
var silentOutages = playedBy([]*contender{asProtect}, []*outage{
	{id: "95a", name: "a host falls silent; IBM's heartbeat", noneLate: true, cost: large, site: ibmHeartbeat, script: hostFallsSilent},
	{id: "95b", name: "the same with the advised heartbeat", noneLate: true, cost: large, site: advisedHeartbeat, script: hostFallsSilent},
	{id: "95c", name: "the same on the embedded cluster", noneLate: true, within: turnTime, cost: large, site: embeddedCluster, script: hostFallsSilent},
	{
		id: "95d", name: "the same with IBM's heartbeat; a person takes the page's step", warns: true, cost: large,
		needsOfIBM: "the page's step for IBM MQ", site: ibmHeartbeat, script: takeStepOfPage,
	},
	{id: "96a", name: "a host's answers are lost; IBM's heartbeat", noneLate: true, cost: large, site: ibmHeartbeat, script: answersAreLost},
	{id: "96b", name: "the same with the advised heartbeat", noneLate: true, cost: large, site: advisedHeartbeat, script: answersAreLost},
	{id: "96c", name: "the same on the embedded cluster", noneLate: true, within: turnTime, cost: large, site: embeddedCluster, script: answersAreLost},
})

func hostFallsSilent(p *play) { p.silenceHost(true, func() {}) }

func answersAreLost(p *play) { p.silenceHost(false, func() {}) }

func takeStepOfPage(p *play) {
	p.silenceHost(true, func() {
		if p.contender.rules == nil {
			return
		}
		stalled := p.gatewayHost.hosts[0].api.Load().Status().StalledChannels
		if len(stalled) != 1 {
			p.t.Fatalf("the gateway reports %d stalled channels", len(stalled))
		}
		p.check(p.gateway.run(p.ctx, stalled[0].Commands...))
		p.wait(3 * sampleInterval) // the channel's dial times out, and the readers catch up
		if waiting := p.ledger.waitingSince(time.Now().Add(-sampleInterval)); waiting > 0 {
			p.t.Errorf("%d requests that are not in doubt still wait after %q", waiting, stalled[0].Commands)
		}
		p.expectGatewayPage(false)
	})
}

// silenceHost drops all that the last instance's host sends, and with bothWays also all that it would get. It checks
// the gateway's alerts, and calls whenLate once the first requests are late.
func (p *play) silenceHost(bothWays bool, whenLate func()) {
	in := p.instances[len(p.instances)-1]
	var directions []direction
	for _, m := range p.members() {
		directions = append(directions, direction{in.name, m.name})
		if bothWays {
			directions = append(directions, direction{m.name, in.name})
		}
	}
	begin, end := time.Now(), time.Now().Add(silenceTime)
	p.isolate(in, func() {
		defer p.cables.silence(directions)()
		p.hasSilentHost.Store(true)
		defer p.hasSilentHost.Store(false)
		p.wait(p.site.maxWait - time.Second)
		p.expectGatewayPage(false)
		p.ledger.doubt(in.name, p.messagesInDoubt(in), begin, end)
		p.wait(3 * sampleInterval)
		p.expectGatewayAlert()
		whenLate()
		p.wait(time.Until(end))
	})
	p.wait(10 * time.Second) // the channel's retry
	p.awaitEndOfPage()
}

// expectGatewayAlert expects a page, except for a batch in doubt on IBM MQ. Nothing shows its queues there.
func (p *play) expectGatewayAlert() {
	onlyBatchIsLate := p.site.channels != ibmHeartbeat.channels
	onlyWarns := onlyBatchIsLate && !p.site.embedded
	p.expectGatewayPage(!onlyWarns)
	if onlyWarns && p.contender.rules != nil {
		p.wait(p.site.maxWait / 2) // the daemon counts from its first sight of the batch
		if !p.gatewayHost.hosts[0].pager.firesAs(notify.AlertStalled) {
			p.t.Error("the batch in doubt raises no warning")
		}
	}
}

func (p *play) messagesInDoubt(in *instance) (n int) {
	if p.contender == sharedQueue {
		return 0
	}
	p.check(p.gateway.session(p.ctx, "observer", func(conn local.Conn) error {
		rows, err := command(p.ctx, conn, "DISPLAY CHSTATUS(TO.%s) CURMSGS", in.name)
		if err == nil {
			n, err = strconv.Atoi(rows[0].Value("CURMSGS"))
		}
		return err
	}))
	return n
}

// doubt marks the first n requests to a silent queue manager as in doubt until the end of its silence.
func (l *ledger) doubt(qmgr string, n int, begin, end time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for i := range l.requests {
		if r := &l.requests[i]; n > 0 && r.to == qmgr && r.put.After(begin) {
			r.inDoubtUntil = end
			n--
		}
	}
}

// waitingSince counts the requests that were put before a time, still wait, and are not in doubt.
func (l *ledger) waitingSince(before time.Time) (n int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for i := range l.requests {
		if r := &l.requests[i]; l.waits(r) && r.put.Before(before) && r.inDoubtUntil.IsZero() {
			n++
		}
	}
	return n
}
