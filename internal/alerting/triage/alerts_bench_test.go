package triage

import (
	"testing"
	"time"
)

func BenchmarkAlerts_1000LateQueues(b *testing.B) {
	for _, obstacle := range []string{"backed-out", "freeze", "channel"} {
		b.Run(obstacle, func(b *testing.B) {
			s := newStage(b)
			s.resize(1000)
			f, hinder := s.facts["QM2"], hindrances()[obstacle]
			for i := range s.queues {
				hinder(s, f, s.fail("QM2", i, 0, 5), i)
			}
			s.advance(70 * time.Second)
			for b.Loop() {
				j := Judge(f, nil)
				alerts := j.OwnAlerts(&AlertFacts{}, ItemPath)
				if AddIncidents(j, alerts); len(alerts) < len(s.queues) {
					b.Fatalf("got %d alerts", len(alerts))
				}
			}
		})
	}
}
