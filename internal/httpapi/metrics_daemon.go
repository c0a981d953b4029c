package httpapi

import (
	"slices"
	"time"

	"github.com/situationd/situationd/internal/alerting/catalog"
	"github.com/situationd/situationd/internal/apitype"
)

// Counts are the daemon's own counters since its start.
type Counts struct {
	Version, Commit, GoVersion string
	SamplesOK, SamplesFailed   uint64
	SampleSeconds              float64 // duration of the last sample
	LastSample                 time.Time
	ReloadOK                   bool // the last reload succeeded
	ReloadAt                   time.Time
	More                       []Family // families that other parts of the daemon provide
}

// OwnFamilies returns the metrics of the daemon itself.
func OwnFamilies(s apitype.Status, c Counts) []Family {
	one := func(name, help string, kind Kind, value float64) Family {
		f := Family{Name: "situationd_" + name, Help: help, Kind: kind}
		f.Add(value)
		return f
	}
	info := Family{Name: "situationd_build_info", Help: "Always 1; the labels have the version.", Labels: []string{"version", "commit", "goversion"}}
	info.Add(1, c.Version, c.Commit, c.GoVersion)
	samples := Family{Name: "situationd_samples_total", Help: "Samples of the queue manager, by result: ok or failed.", Kind: Counter, Labels: []string{"result"}}
	samples.Add(float64(c.SamplesOK), "ok")
	samples.Add(float64(c.SamplesFailed), "failed")
	rules := Family{Name: "situationd_rules_info", Help: "Always 1; the label has the revision of the rules in force.", Labels: []string{"revision"}}
	rules.Add(1, s.Rules.Revision)
	families := []Family{
		info, samples, rules,
		one("observe_only", "1 if the daemon only observes.", Gauge, Truth(s.Observe)),
		one("ready", "1 once rules are loaded and the queue manager was sampled.", Gauge, Truth(s.Ready)),
		one("rules_situations", "Situations in force on this queue manager.", Gauge, float64(s.Rules.Situations)),
		one("config_last_reload_successful", "0 while the rule or configuration files have errors.", Gauge, Truth(c.ReloadOK)),
		one("config_last_reload_success_timestamp_seconds", "Time when the rules in force were read.", Gauge, seconds(c.ReloadAt)),
	}
	if !c.LastSample.IsZero() {
		families = append(families,
			one("last_sample_timestamp_seconds", "Time of the last answer of the queue manager.", Gauge, seconds(c.LastSample)),
			one("last_sample_duration_seconds", "Duration of the last sample.", Gauge, c.SampleSeconds))
	}
	warned := Family{Name: "situationd_warnings", Help: "1 for each warning that status shows, except caller-refused and older-release.", Labels: []string{"code", "situation"}}
	for i, w := range s.Warnings {
		isRepeated := slices.ContainsFunc(s.Warnings[:i], func(o apitype.Warning) bool { return o.Code == w.Code && o.Situation == w.Situation })
		if !isRepeated && !catalog.KindOf(w.Code).IsNote {
			warned.Add(1, w.Code, w.Situation)
		}
	}
	families = append(families, warned)
	families = append(families, itemFamilies(s)...)
	families = append(families, jobFamilies(s)...)
	families = append(families, protectionFamilies(s)...)
	return append(families, c.More...)
}

// itemFamilies counts the items by state, and reports for each item whether it is open. An item with
// an unknown verdict has no series unless it is open.
func itemFamilies(s apitype.Status) []Family {
	count, observed := map[apitype.ItemState]int{}, map[apitype.ItemState]int{}
	unknown, held := 0, 0
	labels := []string{"situation", "qmgr", "queue"}
	open := Family{Name: "situationd_item_open", Help: "1 while the situation is open for the item, else 0. It has no series while that is unknown.", Labels: labels}
	for i := range s.Items {
		item := &s.Items[i]
		if item.Observe {
			observed[item.State]++
			continue
		}
		count[item.State]++
		if len(item.Held) > 0 {
			held++
		}
		isOpen := item.State == apitype.StateOpen || item.State == apitype.StateRecovering
		if item.Verdict == apitype.VerdictUnknown {
			if !item.WarmsUp {
				unknown++
			}
			if !isOpen {
				continue
			}
		}
		open.Add(Truth(isOpen), item.Situation, item.QMgr, item.Name())
	}
	items := Family{Name: "situationd_items", Help: "Items of all situations by state.", Labels: []string{"state"}}
	observing := Family{Name: "situationd_observed_items", Help: "Items of observing rules by state; no other metric counts them.", Labels: items.Labels}
	for _, state := range apitype.ItemStates {
		items.Add(float64(count[state]), string(state))
		observing.Add(float64(observed[state]), string(state))
	}
	unknowns := Family{Name: "situationd_items_unknown", Help: "Items that the last sample could not evaluate, except those whose formula only needs more samples."}
	unknowns.Add(float64(unknown))
	holds := Family{Name: "situationd_items_held", Help: "Items with an action that a safety check blocks."}
	holds.Add(float64(held))
	put := Family{Name: "situationd_cluster_queue_put_enabled", Help: "1 if this queue manager sees the instance as put-enabled. It has no series while the queue manager does not answer.", Labels: []string{"queue", "cluster", "qmgr"}}
	for i := range s.Queues {
		if q := &s.Queues[i]; q.Put != nil && q.Cluster != "" {
			put.Add(Truth(*q.Put == "ENABLED"), q.Queue, q.Cluster, q.QMgr)
		}
	}
	return []Family{items, observing, unknowns, holds, open, put}
}

func jobFamilies(s apitype.Status) []Family {
	remaining := Family{Name: "situationd_redistribution_remaining_messages", Help: "Messages that a running move has not moved yet.", Labels: []string{"qmgr", "queue"}}
	for _, job := range s.Jobs {
		remaining.Add(float64(job.Remaining), job.QMgr, job.Queue)
	}
	return []Family{remaining}
}

// Truth converts a boolean to the metric value 1 or 0.
func Truth(b bool) float64 {
	if b {
		return 1
	}
	return 0
}

func seconds(t time.Time) float64 {
	if t.IsZero() {
		return 0
	}
	return float64(t.UnixMilli()) / 1000
}
