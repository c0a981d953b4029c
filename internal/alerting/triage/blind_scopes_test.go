package triage

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/alerting/notify"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

func TestBlind_ResolvesOnlyWithItsCause(t *testing.T) {
	// A step names the blind queues. One in lower case has been unknown only briefly. An alert is its rule and queue.
	for name, steps := range map[string][][2]string{
		"more turn blind":  {{"A", "R/A"}, {"A B", "/ R/A"}, {"A B C", "/ R/A"}, {"B C", "/"}, {"C", "/"}, {"", ""}},
		"the second ends":  {{"A", "R/A"}, {"A B", "/ R/A"}, {"A", "R/A"}},
		"one of two ends":  {{"A B", "R/"}, {"B", "R/"}, {"", ""}},
		"a restart":        {{"A", "R/A"}, {"a b", "R/A"}, {"b", ""}},
		"the samples fail": {{"A", "R/A"}, {"fail", "R/A"}, {"A", "R/A"}, {"", ""}},
	} {
		var firing []notify.Alert
		for i, step := range steps {
			j := &Judgement{RuleNamed: map[string]*rule.Situation{"R": {}}}
			j.QMgr, j.Sample = "QM1", &sample.Observation{}
			j.Runner.SampledAt = time.Unix(1, 0)
			for word := range strings.FieldsSeq(step[0]) {
				switch key := (rule.Key{Situation: "R", QMgr: "QM1", Queue: strings.ToUpper(word)}); word {
				case "fail":
					j.Runner.SampleErr = "2059"
				case key.Queue:
					j.Blind = append(j.Blind, situations.BlindItem{Key: key})
				default:
					j.Runner.Items = append(j.Runner.Items, situations.ItemStatus{Key: key, Verdict: formula.Unknown})
				}
			}
			firing = j.OwnAlerts(&AlertFacts{FiringBlinds: firing}, func(rule.Key) string { return "" })
			var got []string
			for _, alert := range firing {
				got = append(got, alert.Labels["situation"]+"/"+alert.Labels["queue"])
			}
			slices.Sort(got)
			if strings.Join(got, " ") != step[1] {
				t.Errorf("%s, step %d: %q, want %q", name, i, got, step[1])
			}
		}
	}
}

func TestBlind_WarningOutlastsItsEscalation(t *testing.T) {
	spell := func(severity string) []notify.Alert {
		return []notify.Alert{{Labels: map[string]string{"alertname": notify.AlertBlind, labelCause: causeSlow, "severity": severity}}}
	}
	firing := slices.Concat(spell("warning"), spell("critical"))
	if kept := lastingBlinds(&Judgement{}, firing, spell("critical")); len(kept) != 1 || kept[0].Critical() {
		t.Errorf("during the spell: %v", kept)
	}
	if kept := lastingBlinds(&Judgement{}, firing, nil); len(kept) > 0 {
		t.Errorf("after the spell: %v", kept)
	}
}
