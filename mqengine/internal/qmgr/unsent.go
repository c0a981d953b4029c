package qmgr

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/situationd/situationd/mqengine/internal/repository"
	"github.com/situationd/situationd/mqengine/internal/wire"
)

// unsentCommand is a repository command that could not be put, because the transmission queue is full,
// put-inhibited or missing. The repository assumes that the command was sent, so a lost update would be
// missing until its record is published again, up to 27 days later. The command is therefore stored
// until the put succeeds. If too many commands wait, new ones are dropped and only their cluster is
// recorded. Everything in that cluster is published again once the stored commands have been put.
type unsentCommand struct {
	number uint64 // send order
	repository.Send
}

// unsentPrefix is the key prefix of unsentCommand records. Releases that do not know them skip them.
const unsentPrefix = repository.Prefix + "unsent/"

// lostPrefix is the key prefix of the records that mark clusters for which a command was dropped.
const lostPrefix = repository.Prefix + "lost/"

const (
	// retryUnsent is the interval between attempts to put unsent commands.
	retryUnsent = time.Second
	// unsentMax and unsentBytes limit the number and total size of unsent commands, so that memory stays
	// bounded while a transmission queue is disabled.
	unsentMax   = 4096
	unsentBytes = 64 << 20
	// unsentBatch limits the commands that one Step puts, so that calls are served in between.
	unsentBatch = 256
)

func (u *unsentCommand) key() string { return fmt.Sprintf("%s%016x", unsentPrefix, u.number) }

func (u *unsentCommand) record() []byte {
	b := []byte{recordVersion}
	for _, s := range []string{u.Cluster, u.Channel, u.QMgr} {
		b = wire.AppendString(b, s)
	}
	return wire.AppendBytes(b, u.Payload)
}

// restoreUnsent loads an unsent command from the store after a restart.
func (mb *member) restoreUnsent(r restored) error {
	number, err := strconv.ParseUint(strings.TrimPrefix(r.key, unsentPrefix), 16, 64)
	if err != nil {
		return fmt.Errorf("record %s: %w", r.key, err)
	}
	u, rd := unsentCommand{number: number}, wire.NewReader(r.value)
	if v := rd.Byte(); rd.Err() == nil && v != recordVersion {
		return fmt.Errorf("record %s: format version %d is not known here", r.key, v)
	}
	u.Cluster = rd.String()
	u.Channel = rd.String()
	u.QMgr = rd.String()
	u.Payload = rd.Bytes()
	if err := rd.Done(); err != nil {
		return fmt.Errorf("record %s: %w", r.key, err)
	}

	at, _ := slices.BinarySearchFunc(mb.unsent, number, func(u unsentCommand, n uint64) int { return cmp.Compare(u.number, n) })
	mb.unsent = slices.Insert(mb.unsent, at, u)
	mb.unsentSize += len(u.Payload)
	return nil
}

// sendCommand puts a command of the repository on its channel's transmission queue. A command
// that cannot be put now is kept, and no later command for that channel overtakes it.
func (mb *member) sendCommand(fx *Effects, s repository.Send) {
	blocked := slices.ContainsFunc(mb.unsent, func(u unsentCommand) bool { return u.Channel == s.Channel })
	if !blocked && mb.putCommand(fx, s) {
		return
	}
	u := unsentCommand{number: 1, Send: s}
	if n := len(mb.unsent); n > 0 {
		u.number = mb.unsent[n-1].number + 1
	} else {
		mb.unsentAt = fx.now.Add(retryUnsent)
		logf(fx, "AMQ9511E", "Messages cannot be put to queue '%s': repository commands wait until they can.", mb.catalog.clusterXmitQName(s.Channel))
	}
	if len(mb.unsent) >= unsentMax || mb.unsentSize+len(s.Payload) > unsentBytes {
		mb.loseCommand(fx, s.Cluster, mb.catalog.clusterXmitQName(s.Channel))
		return
	}
	mb.unsent = append(mb.unsent, u)
	mb.unsentSize += len(s.Payload)
	fx.Unit.SetRecord(u.key(), u.record())
	mb.schedule.known = false
}

func (mb *member) putCommand(fx *Effects, s repository.Send) bool {
	q := mb.catalog.clusterXmitQ(s.Channel)
	if q == nil {
		return false
	}
	msg := mb.queues.internalMessage(fx.now, s.Payload)
	msg.to = addressedTo(commandQueue, s.QMgr, s.Channel)
	return mb.queues.putMessage(fx, nil, q, msg) == 0
}

// loseCommand records that a command for a cluster was dropped.
func (mb *member) loseCommand(fx *Effects, cluster, xmitQ string) {
	if mb.lost[cluster] {
		return
	}
	mb.lost[cluster] = true
	fx.Unit.SetRecord(lostPrefix+cluster, []byte{recordVersion})
	fx.Log = append(fx.Log, LogEntry{ID: "AMQ9511E", Text: "Messages cannot be put to queue '" + xmitQ +
		"': no more repository commands can wait. Everything is told again in cluster '" + cluster + "' once they can be put."})
}

// sendUnsent retries the unsent commands. Once all are put, it calls republish.
func (mb *member) sendUnsent(fx *Effects) {
	if (len(mb.unsent) == 0 && len(mb.lost) == 0) || fx.now.Before(mb.unsentAt) {
		return
	}
	n, blocked := 0, map[string]bool{}
	mb.unsent = slices.DeleteFunc(mb.unsent, func(u unsentCommand) bool {
		if n == unsentBatch || blocked[u.Channel] || !mb.putCommand(fx, u.Send) {
			blocked[u.Channel] = true
			return false
		}
		fx.Unit.DeleteRecord(u.key())
		mb.unsentSize -= len(u.Payload)
		n++
		return true
	})
	switch {
	case n == unsentBatch:
		mb.unsentAt = fx.now
	case len(mb.unsent) > 0:
		mb.unsentAt = fx.now.Add(retryUnsent)
	default:
		mb.republish(fx)
	}
}

// republish publishes everything again in the clusters for which a command was dropped.
func (mb *member) republish(fx *Effects) {
	lost := slices.Sorted(maps.Keys(mb.lost))
	clear(mb.lost)
	for _, cluster := range lost {
		fx.Unit.DeleteRecord(lostPrefix + cluster)
		mb.withRepository(fx, func(rx *repository.Effects) { mb.repo.TellAgain(fx.now, cluster, rx) })
	}
}
