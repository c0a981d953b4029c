package enginetest

import (
	"strconv"
	"strings"
)

// The oracle computes which queue managers may receive a message. It uses only DISPLAY output and the rules
// in IBM's manual, and none of the product's code. It does not check which of them is next by sequence
// factor; the tests of package workload do.

// destination is a queue instance together with one channel that leads to it.
type destination struct {
	qmgr, qmid string
	local      bool
	put        bool
	suspended  bool
	status     string
	netPrty    int
	chlRank    int
	chlPrty    int
	qRank      int
	qPrty      int
}

// permitted is the oracle's result for one choice.
type permitted struct {
	qmgrs     map[string]bool
	inhibited bool // every destination that remains after ranking is put-inhibited
	none      bool // no destination at all
}

func number(s string) int {
	v, _ := strconv.Atoi(s)
	return v
}

// permit returns the queue managers that may receive a message put to queue at n.
func (n *node) permit(queue string) permitted {
	all, useAny := n.destinations(queue)
	if len(all) == 0 {
		return permitted{none: true}
	}
	var left []destination
	if n.s.cfg.modern {
		left = keepBest(keepBest(all, func(d *destination) int { return d.chlRank }), func(d *destination) int { return d.qRank })
		left = keepIf(left, func(d *destination) bool { return d.put })
	} else {
		left = keepIf(all, func(d *destination) bool { return d.put })
	}
	if len(left) == 0 {
		return permitted{inhibited: true}
	}
	if own := keepIf(left, func(d *destination) bool { return d.local }); len(own) > 0 && !useAny {
		return permitted{qmgrs: map[string]bool{own[0].qmgr: true}}
	}
	if !n.s.cfg.modern {
		left = keepBest(keepBest(left, func(d *destination) int { return d.chlRank }), func(d *destination) int { return d.qRank })
	}
	if active := keepIf(left, func(d *destination) bool { return d.local || !d.suspended }); len(active) > 0 {
		left = active
	}
	left = keepBest(left, (*destination).reachability)
	left = keepIf(left, func(d *destination) bool {
		for i := range left {
			if left[i].qmid == d.qmid && left[i].netPrty > d.netPrty {
				return false
			}
		}
		return true
	})
	left = keepBest(keepBest(left, func(d *destination) int { return d.chlPrty }), func(d *destination) int { return d.qPrty })
	p := permitted{qmgrs: map[string]bool{}}
	for i := range left {
		p.qmgrs[left[i].qmgr] = true
	}
	return p
}

// reachability ranks channel states. Only destinations with the highest value are used.
func (d *destination) reachability() int {
	switch {
	case d.local:
		return 4
	case d.status == "INACTIVE" || d.status == "RUNNING":
		return 4
	case d.status == "RETRYING":
		return 2
	case d.status == "REQUESTING" || d.status == "PAUSED" || d.status == "STOPPED":
		return 1
	}
	return 3
}

func keepIf(all []destination, ok func(*destination) bool) []destination {
	var out []destination
	for i := range all {
		if ok(&all[i]) {
			out = append(out, all[i])
		}
	}
	return out
}

func keepBest(all []destination, value func(*destination) int) []destination {
	best := -1 << 31
	for i := range all {
		best = max(best, value(&all[i]))
	}
	return keepIf(all, func(d *destination) bool { return value(d) == best })
}

// private reports whether DISPLAY QLOCAL shows a queue that is in no cluster.
func private(own []map[string]string) bool {
	return len(own) > 0 && own[0]["CLUSTER"] == "" && own[0]["CLUSNL"] == ""
}

// destinations returns the instances that n knows, once for each channel that leads to them.
func (n *node) destinations(queue string) (all []destination, useAny bool) {
	own, useQ := n.display("DISPLAY QLOCAL("+queue+") ALL"), n.display("DISPLAY QMGR CLWLUSEQ")[0]["CLWLUSEQ"]
	qmid := n.display("DISPLAY QMGR QMID")[0]["QMID"]
	if private(own) {
		// The local queue is not in a cluster, so it is the only destination.
		return []destination{{qmgr: n.name, local: true, put: own[0]["PUT"] == "ENABLED"}}, false
	}
	ways := n.display("DISPLAY CLUSQMGR(*) ALL")
	mine := map[string]map[string]string{} // n's own CLUSRCVR, by cluster
	for _, w := range ways {
		if w["QMID"] == qmid {
			mine[w["CLUSTER"]] = w
		}
	}
	if len(own) > 0 {
		d := destination{qmgr: n.name, qmid: qmid, local: true, put: own[0]["PUT"] == "ENABLED", qRank: number(own[0]["CLWLRANK"]), qPrty: number(own[0]["CLWLPRTY"])}
		d.setChannel(mine[own[0]["CLUSTER"]])
		all = append(all, d)
		if u := own[0]["CLWLUSEQ"]; u != "QMGR" {
			useQ = u
		}
	}
	for _, in := range n.display("DISPLAY QCLUSTER(" + queue + ") ALL") {
		isOwn := in["CLUSQMGR"] == n.name // also under the QMID from before a rebuild, to which nothing can be sent
		if isOwn || mine[in["CLUSTER"]] == nil {
			continue
		}
		for _, w := range ways {
			if w["QMID"] != in["QMID"] || w["CLUSTER"] != in["CLUSTER"] {
				continue
			}
			d := destination{qmgr: in["CLUSQMGR"], qmid: in["QMID"], put: in["PUT"] == "ENABLED", qRank: number(in["CLWLRANK"]), qPrty: number(in["CLWLPRTY"])}
			d.setChannel(w)
			all = append(all, d)
		}
	}
	return all, useQ == "ANY"
}

// setChannel copies the channel's attributes from a row of DISPLAY CLUSQMGR.
func (d *destination) setChannel(w map[string]string) {
	if w == nil {
		return
	}
	d.suspended, d.status = w["SUSPEND"] == "YES", strings.TrimSpace(w["STATUS"])
	d.netPrty = number(w["NETPRTY"])
	d.chlRank = number(w["CLWLRANK"])
	d.chlPrty = number(w["CLWLPRTY"])
}
