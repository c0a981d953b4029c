package qmgr

import (
	"time"

	"github.com/situationd/situationd/mqengine/object"
)

// Each part of a Machine calls only the parts declared above it. It reaches later parts through the
// interfaces queueEvents, memberEvents, noticeEvents and channelEvents. This file implements them.

func (m *Machine) arrive(fx *Effects, q *queue, msg *message) { m.notices.arrive(fx, q, msg) }
func (m *Machine) delivered(fx *Effects, msg *message)        { m.notices.delivered(fx, msg) }
func (m *Machine) depthRose(now time.Time, q *queue)          { m.notices.depthRose(now, q) }
func (m *Machine) queueFull(now time.Time, q *queue)          { m.notices.queueFull(now, q) }

func (m *Machine) messageAvailable(fx *Effects, q *queue, msg *message) {
	m.channels.messageAvailable(fx, q, msg)
}

func (m *Machine) initiate(fx *Effects, q *queue, process *object.Object) bool {
	return m.channels.initiate(fx, q, process)
}

func (m *Machine) channelInUse(name string) bool { return m.channels.channelInUse(name) }

func (m *Machine) changeQueue(fx *Effects, q *queue, o *object.Object) {
	m.definitions.changeQueue(fx, q, o)
}

func (m *Machine) addQueue(fx *Effects, o *object.Object) *queue {
	return m.definitions.addQueue(fx, o)
}

func (m *Machine) renameObject(fx *Effects, o *object.Object, name string) {
	renamed := o.Clone()
	renamed.Name = name
	m.definitions.deleteOther(fx, o)
	m.definitions.setOther(fx, renamed)
}

func (m *Machine) offer(fx *Effects, q *queue, msg *message) { m.sessions.offer(fx, q, msg) }

// workloadChanged runs after a change to any input of the workload algorithm.
func (m *Machine) workloadChanged(fx *Effects) {
	m.resolver.balance.reset()
	m.channels.rerouteBlocked(fx.now)
}

// channelsChanged runs after the repository has added, changed or removed channel records.
func (m *Machine) channelsChanged(fx *Effects) {
	m.channels.refreshSenders(fx.now, false)
	m.channels.rerouteOrphans(fx)
	m.resolver.noteRepositories(fx)
}
