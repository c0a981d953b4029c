package qmgr

import (
	"fmt"
	"slices"
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/workload"
)

// notes returns the warnings about a choice, and the changes that would alter it.
func (ss *sessions) notes(now time.Time, req *api.ExplainReq, d *destination, x *choice, to *routeResult, reason mqi.Reason) []string {
	if len(x.cands) == 0 {
		return nil
	}
	out := whatIf(x)
	if reason == mqi.MQRC_CLUSTER_PUT_INHIBITED && x.req.Order == workload.Modern {
		for i := range x.cands {
			if x.cands[i].Put {
				out = append(out, "warning: an instance of a lower CLWLRANK is put-enabled, but ranks are looked at before PUT")
				break
			}
		}
	}
	if reason == mqi.MQRC_NONE && to.Channel != "" {
		if s := ss.channels.senderStatus(to.Channel); s != mqi.MQCHS_RUNNING && s != mqi.MQCHS_INACTIVE {
			out = append(out, fmt.Sprintf("warning: channel %s is %s; the message waits on %s until it runs", to.Channel, s, to.XmitQ.name))
		}
	}
	if !ss.catalog.cfg.BalanceByQueue && len(shares(&x.trace, x.cands)) > 1 {
		out = append(out, ss.catalog.name+" counts messages by channel, as IBM MQ does, so traffic to other queues can shift these shares")
	}
	if d.bind == bindOnOpen && req.QMgr == "" {
		out = append(out, "bound on open: each handle keeps the instance that was chosen when it was opened")
	}
	if n := ss.boundHandles(d.name); n > 0 {
		out = append(out, fmt.Sprintf("warning: %d open handles on %s are bound to their instance; they keep it until they are opened again", n, ss.catalog.name))
	}
	for _, cluster := range ss.member.repo.Clusters() {
		isUsed := slices.ContainsFunc(x.cands, func(c workload.Candidate) bool { return c.Cluster == cluster })
		if isUsed && !ss.resolver.upToDate(now, cluster) {
			out = append(out, "warning: no full repository of "+cluster+" can be reached, so the data of "+ss.catalog.name+" may be old")
		}
	}
	return out
}

// boundHandles counts the handles that chose an instance of a cluster queue when they were opened.
func (ss *sessions) boundHandles(name string) (n int) {
	for _, c := range ss.conns {
		for _, h := range c.handles {
			if h != nil && h.has(mqi.MQOO_OUTPUT) && h.dest.name == name && h.dest.bind == bindOnOpen && !h.dest.addressed {
				n++
			}
		}
	}
	return n
}

// maxWhatIf limits the number of notes from whatIf.
const maxWhatIf = 3

// whatIf repeats the choice for each candidate that PUT(DISABLED) or SUSPEND excluded, as if the
// candidate were available. It returns one note for each result.
func whatIf(x *choice) []string {
	var out []string
	for _, s := range x.trace.Steps {
		if s.Step != workload.StepPut && s.Step != workload.StepSuspend {
			continue
		}
		for _, v := range s.Candidates {
			if v.Kept || len(out) == maxWhatIf {
				continue
			}
			cands := slices.Clone(x.cands)
			word := "put-enabled"
			for i := range cands {
				if cands[i].QMgr != v.QMgr {
					continue
				}
				if s.Step == workload.StepPut {
					cands[i].Put = true
				} else {
					cands[i].Suspended, word = false, "resumed"
				}
			}
			var t workload.Trace
			_, _ = workload.Choose(&x.req, cands, &t) // only the trace is needed
			note := fmt.Sprintf("If %s were %s: %s.", v.QMgr, word, workload.Shares(shares(&t, cands)))
			if !slices.Contains(out, note) { // several channels may lead to one instance
				out = append(out, note)
			}
		}
	}
	return out
}
