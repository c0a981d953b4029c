package repository

import (
	"fmt"
	"strings"
	"time"

	"github.com/situationd/situationd/mqengine/internal/wire"
	"github.com/situationd/situationd/mqengine/object"
)

// Prefix begins every key that the repository writes.
const Prefix = "cluster/"

const (
	prefixRecord  = Prefix + "rec/"
	prefixAsk     = Prefix + "ask/"
	prefixSub     = Prefix + "sub/"
	prefixSent    = Prefix + "sent/"
	prefixSuspend = Prefix + "suspend/"
	prefixChange  = Prefix + "change/"
)

func keyAsk(k askKey) string { return prefixAsk + k.cluster + separator + k.name }

func keySub(k askKey, qmid string) string {
	return prefixSub + k.cluster + separator + k.name + separator + qmid
}

// storeRecord returns the stored form of a record: its absolute expiry time followed by its wire form. An
// absolute time is safe here, because the same clock reads it back.
func storeRecord(rec *Record, now time.Time) []byte {
	return rec.append(wire.AppendInt(nil, rec.Expires.UnixMilli()), now)
}

func storeAsk(k askKey, a *ask) Stored {
	b := wire.AppendBool(nil, a.answered)
	b = wire.AppendBool(b, a.used)
	b = wire.AppendInt(b, a.renewAt.UnixMilli())
	return Stored{keyAsk(k), wire.AppendInt(b, a.expires.UnixMilli())}
}

func storeSub(k askKey, qmid string, until time.Time) Stored {
	return Stored{keySub(k, qmid), wire.AppendInt(nil, until.UnixMilli())}
}

// Restore loads one stored record. It returns false if the key does not belong to the repository.
func (r *Repository) Restore(key string, value []byte) (bool, error) {
	var err error
	switch {
	case strings.HasPrefix(key, prefixRecord):
		err = r.restoreRecord(value)
	case strings.HasPrefix(key, prefixAsk):
		err = r.client.restoreAsk(key[len(prefixAsk):], value)
	case strings.HasPrefix(key, prefixSub):
		err = r.server.restoreSub(key[len(prefixSub):], value)
	case strings.HasPrefix(key, prefixSent):
		cluster, channel, _ := strings.Cut(key[len(prefixSent):], separator)
		r.courier.sent[sentKey{cluster, channel}] = string(value)
	case strings.HasPrefix(key, prefixSuspend):
		r.suspend[key[len(prefixSuspend):]] = true
	case strings.HasPrefix(key, prefixChange):
		err = r.logs.restore(value)
	default:
		return false, nil
	}
	if err != nil {
		return true, fmt.Errorf("repository: record %s: %w", key, err)
	}
	return true, nil
}

func (ca *cache) restoreRecord(value []byte) error {
	rd := wire.NewReader(value)
	expires := time.UnixMilli(rd.Int())
	rec, err := readRecord(rd, expires)
	if err != nil {
		return err
	}
	rec.Expires = expires
	ca.insert(rec)
	return rd.Done()
}

func (cl *client) restoreAsk(key string, value []byte) error {
	cluster, name, _ := strings.Cut(key, separator)
	rd := wire.NewReader(value)
	a := &ask{answered: rd.Bool(), used: rd.Bool(), renewAt: time.UnixMilli(rd.Int()), expires: time.UnixMilli(rd.Int())}
	if object.CheckQueueName(name) != nil {
		return rd.Done() // older versions also subscribed to invalid names
	}
	cl.asks[askKey{cluster, name}] = a
	cl.sweepAt = earliest(cl.sweepAt, a.renewAt)
	return rd.Done()
}

func (sv *server) restoreSub(key string, value []byte) error {
	cluster, rest, _ := strings.Cut(key, separator)
	name, qmid, _ := strings.Cut(rest, separator)
	rd := wire.NewReader(value)
	sv.setSub(askKey{cluster, name}, qmid, time.UnixMilli(rd.Int()))
	return rd.Done()
}

// Begin sets this queue manager's membership after all records are restored. It publishes nothing, so
// unchanged objects are not sent again.
func (r *Repository) Begin(m Membership) {
	r.setMembership(m)
	r.logs.begin(r.records)
}

// ChannelObject returns the cluster-sender definition derived from a CLUSRCVR's record. It copies the
// attributes except SSLPEER, which on the CLUSRCVR selects the senders that may connect.
func ChannelObject(rec *Record) *object.Object {
	o := object.New(object.ClusSdr, rec.Name)
	for _, a := range object.Attrs(object.ClusSdr) {
		if a.Key || a.Live || a.Keyword == "SSLPEER" || !rec.Object.Has(a.Keyword) || rec.Object.IsDefault(a.Keyword) {
			continue
		}
		key, values, bare := rec.Object.Field(a.Keyword)
		if bare {
			values = nil
		}
		// Every valid CLUSRCVR value is also valid for a CLUSSDR.
		_ = o.SetFixed(key, values...)
	}
	return o
}
