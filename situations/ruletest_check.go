package situations

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/situationd/situationd/situations/formula"
)

// checkExpectation returns a message for each key of an expectation that is not met now.
func (w *testCluster) checkExpectation(x *expectation) []string {
	var out []string
	mismatch := func(key string, want, got []string) {
		out = append(out, fmt.Sprintf("%s: want [%s], got [%s]", key, strings.Join(want, ", "), strings.Join(got, ", ")))
	}
	if x.active != nil {
		if got := w.openSituations(x.item); !sameSet(*x.active, got) {
			mismatch("active", *x.active, got)
		}
	}
	if x.actions != nil {
		if got := w.actionOutcomes(x.item, (*ActionOutcome).happened); !outcomesMatch(*x.actions, got) {
			mismatch("actions", *x.actions, outcomeTexts(got))
		}
	}
	if x.would != nil {
		if got := w.actionOutcomes(x.item, (*ActionOutcome).simulated); !outcomesMatch(*x.would, got) {
			mismatch("would", *x.would, outcomeTexts(got))
		}
	}
	if x.skipped != nil {
		got := w.actionOutcomes(x.item, (*ActionOutcome).skipped)
		if !skippedMatch(*x.skipped, got) {
			mismatch("skipped", *x.skipped, withReasons(got))
		}
	}
	if x.alerts != nil {
		if got := w.alerts(x.item); !alertsMatch(*x.alerts, got, x.item != "") {
			mismatch("alerts", labelTexts(*x.alerts), labelTexts(got))
		}
	}
	if x.stale != nil {
		if got := w.isStale(x.item); got != *x.stale {
			mismatch("stale", []string{strconv.FormatBool(*x.stale)}, []string{strconv.FormatBool(got)})
		}
	}
	return append(out, w.checkService(x)...)
}

func (w *testCluster) forEachItem(item string, fn func(d *testDaemon, it *item)) {
	for _, d := range w.daemons {
		for _, sl := range d.evaluator.slots {
			if item != "" && item != d.qmgr+"/"+sl.queue {
				continue
			}
			for _, it := range sl.items {
				if it != nil {
					fn(d, it)
				}
			}
		}
	}
}

func (w *testCluster) openSituations(name string) []string {
	out := []string{}
	w.forEachItem(name, func(_ *testDaemon, it *item) {
		if it.state != nil && it.state.isOpen() {
			out = append(out, it.situation.Name)
		}
	})
	return out
}

func (w *testCluster) isStale(name string) bool {
	known, hasItem := false, false
	w.forEachItem(name, func(_ *testDaemon, it *item) {
		hasItem = true
		known = known || it.verdict != formula.Unknown
	})
	return hasItem && !known
}

func (w *testCluster) actionOutcomes(name string, keep func(*ActionOutcome) bool) []ActionOutcome {
	var out []ActionOutcome
	for _, d := range w.daemons {
		for i := range d.outcomes {
			if o := &d.outcomes[i]; keep(o) && (name == "" || name == o.Key.QMgr+"/"+o.Key.Queue) {
				out = append(out, *o)
			}
		}
	}
	return out
}

func outcomeTexts(list []ActionOutcome) []string {
	out := make([]string, len(list))
	for i := range list {
		out[i] = list[i].String()
	}
	return out
}

func withReasons(list []ActionOutcome) []string {
	out := outcomeTexts(list)
	for i := range list {
		if list[i].Reason != "" {
			out[i] += " (" + list[i].Reason + ")"
		}
	}
	return out
}

func sameSet(want, got []string) bool {
	return slices.Equal(slices.Sorted(slices.Values(want)), slices.Sorted(slices.Values(got)))
}

// skippedMatch reports whether the skipped actions match the expected ones. The reason in parentheses is
// optional.
func skippedMatch(want []string, got []ActionOutcome) bool {
	return slices.EqualFunc(want, got, func(text string, o ActionOutcome) bool {
		return o.matches(text, "") || o.matches(text, " ("+o.Reason+")")
	})
}

func outcomesMatch(want []string, got []ActionOutcome) bool {
	return slices.EqualFunc(want, got, func(text string, o ActionOutcome) bool { return o.matches(text, "") })
}

func (w *testCluster) alerts(name string) []map[string]string {
	out := []map[string]string{}
	for _, d := range w.daemons {
		for _, a := range d.evaluator.alerts() {
			if name == "" || name == a.Key.QMgr+"/"+a.Key.Queue {
				out = append(out, a.Labels)
			}
		}
	}
	w.forEachItem(name, func(d *testDaemon, it *item) {
		if k := d.evaluator.key(it.situation, it.slot.queue); d.actor.RanInVain(k) {
			labels := d.evaluator.labelsOf(it)
			labels["alertname"], labels["severity"], labels["situation"] = "ActionFailed", "critical", k.Situation
			out = append(out, labels)
		}
	})
	return out
}

// alertsMatch reports whether every expected alert is open. Further alerts are a mismatch if none is
// expected, or if the expectation names an item.
func alertsMatch(want, got []map[string]string, exact bool) bool {
	if (len(want) == 0 || exact) && len(got) != len(want) {
		return false
	}
	used := make([]bool, len(got))
	for _, labels := range want {
		i := slices.IndexFunc(got, func(g map[string]string) bool {
			for k, v := range labels {
				if g[k] != v {
					return false
				}
			}
			return true
		})
		if i < 0 || (used[i] && exact) {
			return false
		}
		used[i] = true
	}
	return true
}

func labelTexts(list []map[string]string) []string {
	out := make([]string, len(list))
	for i, labels := range list {
		parts := make([]string, 0, len(labels))
		for _, k := range slices.Sorted(maps.Keys(labels)) {
			parts = append(parts, k+": "+labels[k])
		}
		out[i] = "{" + strings.Join(parts, ", ") + "}"
	}
	return out
}

// checkService returns a message for each of the keys on the instance that is not met now.
func (w *testCluster) checkService(x *expectation) (messages []string) {
	var got ServiceStatus
	for _, d := range w.daemons {
		if queue, ok := strings.CutPrefix(x.item, d.qmgr+"/"); ok {
			got = d.evaluator.serviceStatus(queue)
		}
	}
	if x.state != "" && x.state != got.State {
		messages = append(messages, fmt.Sprintf("state: want [%s], got [%s]", x.state, cmp.Or(got.State, "none: no availability rule has a sample of this item")))
	}
	if x.onTrial != nil && *x.onTrial != got.OnTrial {
		messages = append(messages, fmt.Sprintf("on_trial: want [%t], got [%t]", *x.onTrial, got.OnTrial))
	}
	return append(messages, checkReaderFaults(x, &got)...)
}
