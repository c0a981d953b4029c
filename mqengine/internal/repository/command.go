package repository

import (
	"fmt"
	"math"
	"time"

	"github.com/situationd/situationd/mqengine/internal/wire"
	"github.com/situationd/situationd/mqengine/object"
)

// Op is the kind of a command between repositories.
type Op byte

// The commands.
const (
	OpPublish   Op = iota + 1 // Records are new or changed
	OpSubscribe               // request for Names, now and when they change
	OpAnswer                  // reply to OpSubscribe: all records for Names have been sent
	OpRequest                 // a full repository requests all records
	OpTold                    // the sender has published all its Count records; the receiver returns any others that it holds
)

// Command is one command between two repositories, about one cluster.
type Command struct {
	Op       Op
	Cluster  string
	FromQMID string
	FromQMgr string
	Full     bool // the sender is a full repository of the cluster
	Names    []string
	Records  []*Record
	Count    int // OpTold
}

const (
	commandVersion = 1
	// MaxCommand is the size at which a command is split into several.
	MaxCommand = 256 << 10
	// maxAccepted is the limit for received commands. It allows for later versions that write longer ones.
	maxAccepted = 4 << 20
)

func (c *Command) head(b []byte) []byte {
	b = append(b, commandVersion, byte(c.Op))
	b = wire.AppendString(b, c.Cluster)
	b = wire.AppendString(b, c.FromQMID)
	b = wire.AppendString(b, c.FromQMgr)
	return wire.AppendBool(b, c.Full)
}

// encode encodes the command as one or more payloads. The records of a long OpAnswer are sent first as
// OpPublish, so that no name counts as answered before all its records have arrived.
func (c *Command) encode(now time.Time) [][]byte {
	var names, records [][]byte
	size := 0
	for _, n := range c.Names {
		names = append(names, wire.AppendString(nil, n))
		size += len(n) + 1
	}
	for _, r := range c.Records {
		b := r.append(nil, now)
		records = append(records, b)
		size += len(b)
	}
	if size <= MaxCommand {
		b := appendList(appendList(c.head(nil), names), records)
		if c.Op == OpTold {
			b = wire.AppendUint(b, uint64(c.Count))
		}
		return [][]byte{b}
	}
	var out [][]byte
	news := *c
	if c.Op == OpAnswer {
		news.Op = OpPublish
	}
	for _, part := range splitItems(records) {
		out = append(out, appendList(appendList(news.head(nil), nil), part))
	}
	for _, part := range splitItems(names) {
		out = append(out, appendList(appendList(c.head(nil), part), nil))
	}
	return out
}

// parts cuts a list into pieces that fit into one command each.
func splitItems(items [][]byte) [][][]byte {
	var out [][][]byte
	size := 0
	for i, it := range items {
		if i == 0 || size+len(it) > MaxCommand {
			out = append(out, nil)
			size = 0
		}
		out[len(out)-1] = append(out[len(out)-1], it)
		size += len(it)
	}
	return out
}

func appendList(b []byte, items [][]byte) []byte {
	b = wire.AppendUint(b, uint64(len(items)))
	for _, it := range items {
		b = append(b, it...)
	}
	return b
}

// Decode decodes a command. It is safe on any input and allocates at most a small multiple of len(b).
func Decode(b []byte, now time.Time) (*Command, error) {
	if len(b) > maxAccepted {
		return nil, fmt.Errorf("repository: command of %d bytes, %d are allowed", len(b), maxAccepted)
	}
	r := wire.NewReader(b)
	if v := r.Byte(); r.Err() == nil && v != commandVersion {
		return nil, fmt.Errorf("repository: command of version %d, this program reads %d", v, commandVersion)
	}
	c := &Command{Op: Op(r.Byte()), Cluster: r.String(), FromQMID: r.String(), FromQMgr: r.String(), Full: r.Bool()}
	if r.Err() == nil && (c.Op < OpPublish || c.Op > OpTold) {
		return nil, fmt.Errorf("repository: command %d is unknown", c.Op)
	}
	if r.Err() == nil {
		for _, err := range []error{object.CheckQueueName(c.Cluster), object.CheckQMID(c.FromQMID), object.CheckQueueName(c.FromQMgr)} {
			if err != nil {
				return nil, fmt.Errorf("repository: command: %w", err)
			}
		}
	}
	for range r.Count(1) {
		n := r.Bytes()
		if err := object.CheckQueueName(string(n)); err != nil {
			return nil, fmt.Errorf("repository: command: %w", err)
		}
		c.Names = append(c.Names, string(n))
	}
	for range r.Count(minRecordLen) {
		rec, err := readRecord(r, now)
		if err != nil {
			return nil, err
		}
		if rec.Cluster != c.Cluster {
			return nil, fmt.Errorf("repository: record of cluster %s in a command of %s", rec.Cluster, c.Cluster)
		}
		c.Records = append(c.Records, rec)
	}
	if c.Op == OpTold {
		c.Count = int(min(r.Uint(), math.MaxInt32))
	}
	if err := r.Done(); err != nil {
		return nil, fmt.Errorf("repository: %w", err)
	}
	return c, nil
}

// minRecordLen is the minimum size of an encoded record.
const minRecordLen = 12
