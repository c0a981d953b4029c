package judgement

import (
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/xmitq"
	"github.com/situationd/situationd/mqengine/mqi"
)

func TestStalls_StepFollowsTheCodeOfTheLastError(t *testing.T) {
	t.Parallel()
	for want, e := range map[string]xmitq.ChannelError{
		"cluster.md#messages-in-doubt":  {ID: "AMQ9507E"},
		"REFRESH CLUSTER":               {ID: "AMQ9526E"},
		"CHLTYPE(CLUSRCVR) MAXMSGL":     {ID: "AMQ9544E", Reason: mqi.MQRC_MSG_TOO_BIG_FOR_CHANNEL},
		"Raise MAXMSGL":                 {ID: "AMQ9999E", Reason: mqi.MQRC_MSG_TOO_BIG_FOR_Q},
		"Free space on the disk of QM3": {ID: "AMQ9999E", Reason: mqi.MQRC_Q_SPACE_NOT_AVAILABLE},
		"MAXDEPTH":                      {ID: "AMQ9999E", Reason: mqi.MQRC_Q_FULL},
		"dead-letter queue":             {ID: "AMQ9999E", Reason: mqi.MQRC_UNKNOWN_OBJECT_NAME},
		"goes on by itself":             {ID: "AMQ9259E"},
		"its listener":                  {ID: "AMQ9999E"},
	} {
		s, b := newGateway(t, "")
		e.Text = "any words"
		b.State, b.LastError = "RETRYING", e
		got := StalledChannels(&s.Facts)[0]
		if !strings.Contains(got.Problem, e.ID+": any words") || !strings.Contains(got.Helps, want) {
			t.Errorf("%+v: %s %s", e, got.Problem, got.Helps)
		}
		if strings.Contains(got.Helps, "ACTION(") {
			t.Errorf("a ready RESOLVE: %s", got.Helps)
		}
	}
}

func TestStalls_RunningChannel_NamesTheStepForALostHostOnIBM(t *testing.T) {
	t.Parallel()
	for onIBM, want := range map[bool]string{
		true:  "STOP CHANNEL('TO.QM3') MODE(FORCE); START CHANNEL('TO.QM3')",
		false: "DISPLAY CHSTATUS('TO.QM3') ALL",
	} {
		s, b := newGateway(t, "")
		s.OnIBM, b.State = onIBM, "RUNNING"
		got := StalledChannels(&s.Facts)[0]
		if strings.Join(got.Commands, "; ") != want || strings.Contains(got.Helps, "RESOLVE") {
			t.Errorf("on IBM MQ %v: %s %q", onIBM, got.Helps, got.Commands)
		}
	}
}
