package triage

import (
	"slices"
	"strconv"

	"github.com/situationd/situationd/situations/sample"
)

// isUnusedReserve reports whether an availability rule's item is an empty reserve that nobody has ever read. That is
// the normal state of a cold reserve, so its alert would never end.
func (j *Judgement) isUnusedReserve(it *Item) bool {
	if it == nil || it.Row == nil || it.Rule == nil || it.Rule.Availability == "" {
		return false
	}
	env, _ := EnvOf(it.Row)
	isEmpty := it.MessagesKnown && it.Messages == 0
	isUnused := isEmpty && env.IPPROCS == 0 && !j.wasEverRead(it)
	return isUnused && j.isReserve(it.Row)
}

func (j *Judgement) wasEverRead(it *Item) bool {
	showsGet := !slices.Contains(it.Row.Missing, "LGETAGE")
	showsReadersGet := showsGet && it.Row.Moved == 0
	return showsReadersGet || it.Service.Polls || j.LastReaderOf(it.Key.Queue) != nil
}

// isReserve reports whether the cluster would prefer another instance that may have a reader, even if the local one
// were not lowered.
func (j *Judgement) isReserve(row *sample.Row) bool {
	i := slices.IndexFunc(row.Instances, func(x sample.Instance) bool { return x.Local })
	if i < 0 {
		return false
	}
	local := &row.Instances[i]
	mayHaveReader := func(x *sample.Instance) bool { return x.ServiceState() != sample.StateUnserved }
	byPriority := sample.Lever{Verb: sample.VerbPriority, Value: j.usualValue(row.Queue, "CLWLPRTY", local.ClwlPrty)}
	byRank := sample.Lever{Verb: sample.VerbRank, Value: j.usualValue(row.Queue, "CLWLRANK", local.ClwlRank)}
	return sample.ReadyAmong(row, byPriority, mayHaveReader) > 0 || sample.ReadyAmong(row, byRank, mayHaveReader) > 0
}

// usualValue returns the value that an attribute has while the daemon does not lower it.
func (j *Judgement) usualValue(queue, attr string, sampled int) int {
	for _, lowered := range j.LoweredOn[queue] {
		if before, err := strconv.Atoi(lowered.Before); err == nil && lowered.Attr == attr {
			return before
		}
	}
	return sampled
}
