package replay

import (
	"encoding/binary"
	"slices"
	"strconv"

	"github.com/situationd/situationd/situations/sample"
)

// peerColumns is the number of instances of a queue whose load has its own column. Peers report a new depth
// with almost every sample of a busy queue, and writing the whole row each time would fill the log within a
// day. Earlier releases skip these columns, and no formula reads them.
const peerColumns = 24

const peerColumnPrefix = "PeerLoad"

// peerStatesColumn follows the load columns, because a busy peer's state changes as often as its depth. It
// has stateBits bits for each of the first stateInstances instances, which hold the XOR of the old and the
// new state code.
const (
	peerStatesColumn = "PeerStates"
	stateBits        = 4
	stateInstances   = 15
	statePolls       = 1 << (stateBits - 1)
)

// stateCodes has the states in the order of their codes.
var stateCodes = [statePolls]sample.ServiceState{"", sample.StateUnserved, sample.StateBehind, sample.StateBusy, sample.StateKeepsUp}

func stateCodeOf(p *sample.PeerReport) int64 {
	code := int64(max(slices.Index(stateCodes[:], p.State), 0))
	if p.Polls {
		code |= statePolls
	}
	return code
}

// changeState applies one instance's part of peerStatesColumn.
func changeState(p *sample.PeerReport, change int64) {
	if change != 0 {
		code := stateCodeOf(p) ^ change
		p.State, p.Polls = stateCodes[code&^statePolls], code&statePolls != 0
	}
}

// changeStates applies the value of peerStatesColumn.
func changeStates(r *reader, instances []sample.Instance, changes int64) {
	if changes>>(stateBits*min(len(instances), stateInstances)) != 0 {
		r.fail("a sample changes an unknown instance")
		return
	}
	for i := 0; changes != 0; i, changes = i+1, changes>>stateBits {
		changeState(&instances[i].Peer, changes&(1<<stateBits-1))
	}
}

// withPeerColumns appends the peers' columns to those of a queue.
func withPeerColumns(c columns) columns {
	c.Numbers = slices.Clone(c.Numbers)
	for i := range peerColumns {
		c.Numbers = append(c.Numbers, peerColumnPrefix+strconv.Itoa(i))
	}
	c.Numbers = append(c.Numbers, peerStatesColumn)
	return c
}

// The flags in the lowest bits of a load. The depth is in the other bits.
const (
	loadGrowing = 1 << iota
	loadUnsteady
	loadFlags = iota
)

// loadOf packs the values of a report that change with the traffic.
func loadOf(p *sample.PeerReport) int {
	load := p.CurDepth << loadFlags
	if p.Growing {
		load |= loadGrowing
	}
	if p.Unsteady {
		load |= loadUnsteady
	}
	return load
}

func setLoad(p *sample.PeerReport, load int) {
	p.CurDepth = load >> loadFlags
	p.Growing = load&loadGrowing != 0
	p.Unsteady = load&loadUnsteady != 0
}

// loadChanges are the differences between the loads in two lists of instances.
type loadChanges struct {
	set    uint64 // one bit for each instance whose load differs, and then one for peerStatesColumn
	values []byte
}

// compare finds the differences. It reports false if the lists differ in anything that has no column.
func (c *loadChanges) compare(before, now []sample.Instance) bool {
	c.set, c.values = 0, c.values[:0]
	if len(before) != len(now) {
		return false
	}
	var states int64
	for i := range now {
		if before[i] == now[i] {
			continue
		}
		was, load := before[i], loadOf(&now[i].Peer)
		was.Peer.Wait = now[i].Peer.Wait // it is not recorded
		c.set |= 1 << i
		c.values = binary.AppendVarint(c.values, int64(load-loadOf(&was.Peer)))
		if i < stateInstances {
			change := stateCodeOf(&was.Peer) ^ stateCodeOf(&now[i].Peer)
			states |= change << (stateBits * i)
			changeState(&was.Peer, change)
		}
		setLoad(&was.Peer, load)
		if i >= peerColumns || was != now[i] {
			return false
		}
	}
	if states != 0 {
		c.set, c.values = c.set|1<<peerColumns, binary.AppendVarint(c.values, states)
	}
	return true
}

// addLoad applies the value of one peer column.
func addLoad(r *reader, instances []sample.Instance, i int, difference int64) {
	if i >= len(instances) {
		r.fail("a sample changes an unknown instance")
		return
	}
	setLoad(&instances[i].Peer, loadOf(&instances[i].Peer)+int(difference))
}
