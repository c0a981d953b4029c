package ibmmq

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func triggeredQueue(name, cluster, initQ string) string {
	return fmt.Sprintf("AMQ8409I: Display Queue details.\n   QUEUE(%s)\n   TYPE(QLOCAL)\n   CLUSTER(%s)\n   TRIGGER\n   TRIGTYPE(FIRST)\n   INITQ(%s)\n   PROCESS(P)\n", name, cluster, initQ)
}

// triggerInquiries takes a sample, and lists its inquiries for initiation queues and processes, call by call.
func triggerInquiries(t *testing.T, c *Conn, s *script, need Need) (*Sample, string) {
	t.Helper()
	s.asked = nil
	sample, err := c.Sample(t.Context(), need)
	if err != nil {
		t.Fatal(err)
	}
	calls := make([][]string, len(s.asked))
	for i, texts := range s.asked {
		for _, text := range texts {
			if strings.HasPrefix(text, "DISPLAY PROCESS") || strings.HasPrefix(text, "DISPLAY QUEUE") {
				calls[i] = append(calls[i], strings.ReplaceAll(strings.Fields(text)[1], "'", ""))
			}
		}
	}
	return sample, fmt.Sprint(calls)
}

func TestSample_Triggers_CostFewInquiries(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &script{answers: map[string]string{
			"DISPLAY QLOCAL": triggeredQueue("A", "C1", "I") + triggeredQueue("B", "C1", "I") + triggeredQueue("SYSTEM.X", " ", "OTHER") +
				triggeredQueue("BLANK", "C1", " ") + strings.Replace(triggeredQueue("PLAIN", "C1", "UNUSED"), "TRIGGER", "NOTRIGGER", 1),
			"DISPLAY QUEUE":   "AMQ8409I: Display Queue details.\n   QUEUE(I)\n   TYPE(QLOCAL)\n   IPPROCS(0)",
			"DISPLAY PROCESS": "AMQ8407I: Display Process details.\n   PROCESS(P)",
		}}
		c, need := open(t, s, Options{}), Need{Queues: []string{"*"}, Triggers: true}
		step := func(what string, after time.Duration, want string, initQ TriggerObject) {
			t.Helper()
			time.Sleep(after) // virtual time
			sample, got := triggerInquiries(t, c, s, need)
			if got != want || sample.Queues[0].InitQ != initQ || len(sample.Refused) > 0 {
				t.Errorf("%s: asked %s, want %s; INITQ %+v; refused %v", what, got, want, sample.Queues[0].InitQ, sample.Refused)
			}
		}
		unread, forbidden := TriggerObject{Unread: true}, TriggerObject{Forbidden: true}
		step("the first sample", 0, "[[] [QUEUE(I) PROCESS(P)]]", unread)
		step("the next sample", time.Second, "[[QUEUE(I)]]", unread)
		s.answers["DISPLAY QUEUE"] = "AMQ8409I: Display Queue details.\n   QUEUE(I)\n   TYPE(QALIAS)\n   GET(DISABLED)"
		step("an alias", time.Second, "[[QUEUE(I)]]", TriggerObject{})
		s.answers["DISPLAY QUEUE"] = "AMQ8149E: IBM MQ object damaged."
		step("a failure", processInterval, "[[QUEUE(I) PROCESS(P)]]", TriggerObject{})
		s.answers["DISPLAY QUEUE"] = "AMQ8135E: Not authorized."
		step("a refusal", time.Second, "[[QUEUE(I)]]", forbidden)
		step("after a refusal", time.Second, "[[]]", forbidden)
		delete(s.answers, "DISPLAY QUEUE")
		step("an hour later", forbiddenInterval, "[[QUEUE(I) PROCESS(P)]]", TriggerObject{Absent: true})
		need.Triggers = false
		step("without Need.Triggers", time.Second, "[[]]", TriggerObject{})
		need = Need{Queues: []string{"*", "SYSTEM.X"}, Triggers: true}
		step("a queue that a rule names", time.Second, "[[] [QUEUE(I) QUEUE(OTHER)]]", TriggerObject{Absent: true})
	})
}

func TestSample_Triggers_BeyondTheLimitStayUnknown(t *testing.T) {
	t.Parallel()
	var queues strings.Builder
	for i := range maxFollowUps + 1 {
		queues.WriteString(triggeredQueue(fmt.Sprintf("Q%03d", i), "C1", fmt.Sprintf("I%03d", i)))
	}
	s := &script{answers: map[string]string{"DISPLAY QLOCAL": queues.String()}}
	sample, asked := triggerInquiries(t, open(t, s, Options{}), s, Need{Queues: []string{"*"}, Triggers: true})
	unknown := slices.IndexFunc(sample.Queues, func(q Queue) bool { return q.InitQ == TriggerObject{} })
	if n := strings.Count(asked, "("); n != maxFollowUps || unknown != maxFollowUps {
		t.Errorf("%d inquiries; the first unknown initiation queue is number %d", n, unknown)
	}
}
