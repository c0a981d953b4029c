package replay

import (
	"encoding/binary"
	"slices"
	"strconv"

	"github.com/situationd/situationd/situations"
)

// peerColumns is the number of instances of a queue whose load has a column of its own. Peers report a new
// depth with almost every sample of a busy queue, and a whole row for each would fill the log within a day.
// Earlier releases skip these columns, and no formula reads them.
const peerColumns = 24

const peerColumnPrefix = "PeerLoad"

// withPeerColumns appends the peers' columns to those of a queue.
func withPeerColumns(c columns) columns {
	c.Numbers = slices.Clone(c.Numbers)
	for i := range peerColumns {
		c.Numbers = append(c.Numbers, peerColumnPrefix+strconv.Itoa(i))
	}
	return c
}

// The flags in the lowest bits of a load. The depth is in the other bits.
const (
	loadGrowing = 1 << iota
	loadUnsteady
	loadFlags = iota
)

// loadOf packs the values of a report that change with the traffic.
func loadOf(p *situations.PeerReport) int {
	load := p.CurDepth << loadFlags
	if p.Growing {
		load |= loadGrowing
	}
	if p.Unsteady {
		load |= loadUnsteady
	}
	return load
}

func setLoad(p *situations.PeerReport, load int) {
	p.CurDepth, p.Growing, p.Unsteady = load>>loadFlags, load&loadGrowing != 0, load&loadUnsteady != 0
}

// loadChanges are the differences between the loads in two lists of instances.
type loadChanges struct {
	set    uint64 // one bit for each instance whose load differs
	values []byte
}

// compare finds the differences. It reports false if the lists differ in anything that has no column.
func (c *loadChanges) compare(before, now []situations.Instance) bool {
	c.set, c.values = 0, c.values[:0]
	if len(before) != len(now) {
		return false
	}
	for i := range now {
		if before[i] == now[i] {
			continue
		}
		was, load := before[i], loadOf(&now[i].Peer)
		c.set |= 1 << i
		c.values = binary.AppendVarint(c.values, int64(load-loadOf(&was.Peer)))
		if setLoad(&was.Peer, load); i >= peerColumns || was != now[i] {
			return false
		}
	}
	return true
}

// addLoad applies the value of one peer column.
func addLoad(r *reader, instances []situations.Instance, i int, difference int64) {
	if i >= len(instances) {
		r.fail("a change of an instance that was not there")
		return
	}
	setLoad(&instances[i].Peer, loadOf(&instances[i].Peer)+int(difference))
}
