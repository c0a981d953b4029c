package enginetest

import (
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/workload"
)

// sickness delays the writes of a disk so much that the other members notice.
type sickness struct {
	until     time.Time
	eachWrite time.Duration // 0 if the disk stalls, and no write ends before until
}

func (k sickness) delay(now time.Time) time.Duration {
	switch {
	case !now.Before(k.until):
		return 0
	case k.eachWrite == 0:
		return k.until.Sub(now)
	}
	return k.eachWrite
}

func (s *sim) sickenRandomDisk() {
	n, lasts := pick(s.rng, s.nodes...), s.between(time.Second, 20*time.Second)
	n.sickness = sickness{until: s.now.Add(lasts)}
	if s.chance(0.5) {
		s.counts.StalledDisks++
	} else {
		s.counts.CrawlingDisks++
		n.sickness.eachWrite = s.between(300*time.Millisecond, 3*time.Second)
	}
	s.printf("the disk of %s is sick: %+v", n.name, n.sickness)
	for passed := time.Second; passed < lasts; passed += time.Second {
		s.after(passed, s.checkAvoidance)
	}
}

// checkAvoidance checks that a member is avoided for its late confirmations only with KAINT, and only beside a prompt
// one. The oracle checks that the avoidance overrules no other step.
func (s *sim) checkAvoidance() {
	for _, n := range s.nodes {
		for _, q := range s.queues {
			if !n.up || len(n.display("DISPLAY QCLUSTER("+q.name+")")) < 2 {
				continue // an explanation would subscribe to the queue
			}
			explanation, isKnown := n.peek(api.ExplainReq{Queue: q.name, Bind: mqi.MQOO_BIND_NOT_FIXED}).(*api.Explanation)
			n.stepped()
			if isKnown {
				s.checkLateStep(n, explanation.Steps)
			}
		}
	}
}

func (s *sim) checkLateStep(n *node, steps []workload.Step) {
	for _, step := range steps {
		if step.Step != workload.StepConfirmations {
			continue
		}
		avoided, hasPrompt := 0, false
		for _, c := range step.Candidates {
			hasPrompt = hasPrompt || c.Value == "PROMPT"
			if !c.Kept {
				avoided++
			}
		}
		s.counts.LateAvoided += avoided
		if avoided > 0 && (s.cfg.keepAlive == 0 || !hasPrompt) {
			s.fail("%s avoids a late member with KAINT(%d): %+v", n.name, s.cfg.keepAlive, step.Candidates)
		}
	}
}
