package triage

import (
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/backend/xmitq"
	"github.com/situationd/situationd/mqengine/mqi"
)

func TestStalls_StepFollowsTheCodeOfTheLastError(t *testing.T) {
	t.Parallel()
	for want, e := range map[string]xmitq.ChannelError{
		"cluster.md#messages-in-doubt":  {ID: "AMQ9507E"},
		"REFRESH CLUSTER":               {ID: "AMQ9526E"},
		"CHLTYPE(CLUSRCVR) MAXMSGL":     {ID: "AMQ9544E", Reason: mqi.MQRC_MSG_TOO_BIG_FOR_CHANNEL},
		"Raise MAXMSGL":                 {ID: "AMQ9999E", Reason: mqi.MQRC_MSG_TOO_BIG_FOR_Q},
		"MAXFSIZE":                      {ID: "AMQ9999E", Reason: mqi.MQRC_Q_SPACE_NOT_AVAILABLE},
		"MAXDEPTH":                      {ID: "AMQ9999E", Reason: mqi.MQRC_Q_FULL},
		"dead-letter queue":             {ID: "AMQ9999E", Reason: mqi.MQRC_UNKNOWN_OBJECT_NAME},
		"goes on by itself":             {ID: "AMQ9259E"},
		"QM3. The channel then goes on": {ID: "AMQ9544E", Reason: mqi.MQRC_Q_SPACE_NOT_AVAILABLE},
		"its listener":                  {ID: "AMQ9999E"},
	} {
		s, b := newGateway(t, "")
		e.Text = "any words"
		b.State, b.LastError = "RETRYING", e
		got := StalledChannels(&s.Facts)[0]
		if !strings.Contains(got.Problem, e.ID+": any words") || !strings.Contains(got.Helps, want) {
			t.Errorf("%+v: %s %s", e, got.Problem, got.Helps)
		}
		if strings.Contains(strings.Join(got.Commands, " "), "RESOLVE") {
			t.Errorf("a ready RESOLVE: %s", got.Helps)
		}
	}
}

func TestStalls_SilentEmbeddedPartner_NamesItsDiskFirst(t *testing.T) {
	t.Parallel()
	for state, e := range map[string]xmitq.ChannelError{"RETRYING": {ID: errorSilent}, "RUNNING": {}} {
		s, b := newGateway(t, "")
		b.State = state
		b.LastError = e
		if got := StalledChannels(&s.Facts)[0].Helps; !strings.HasPrefix(got, "Check the disk of QM3, its host") {
			t.Errorf("%s: %s", state, got)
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

func TestStalls_MessagesInDoubt_NameResolveAndBothRisks(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		sender           xmitq.Sender
		inDoubt          int
		resolves, starts bool
	}{
		"removed":          {xmitq.Sender{}, 2, true, false},
		"unreachable":      {xmitq.Sender{Member: "QM3", State: "RETRYING"}, 2, true, true},
		"silent":           {xmitq.Sender{Member: "QM3", State: "RETRYING", LastError: xmitq.ChannelError{ID: errorSilent}}, 2, true, false},
		"rebuilt":          {xmitq.Sender{Member: "QM3", State: "RETRYING", LastError: xmitq.ChannelError{ID: errorInDoubt, Text: "in doubt"}}, 2, true, false},
		"nothing in doubt": {xmitq.Sender{Member: "QM3", State: "RETRYING"}, 0, false, true},
		"slow":             {xmitq.Sender{Member: "QM3", State: "RUNNING"}, 2, false, false},
		"full queue":       {xmitq.Sender{Member: "QM3", State: "RETRYING", LastError: xmitq.ChannelError{ID: "AMQ9999E", Reason: mqi.MQRC_Q_FULL}}, 2, false, true},
	} {
		s, b := newGateway(t, "")
		b.Sender, b.InDoubt = c.sender, c.inDoubt
		b.Channel = "TO.QM3"
		got := StalledChannels(&s.Facts)[0]
		text := got.Problem + " " + got.Helps
		for _, part := range []string{"RESOLVE CHANNEL('TO.QM3') on QM2", "processed twice", "may be lost"} {
			if strings.Contains(got.Helps, part) != c.resolves {
				t.Errorf("%s: %q in %s", name, part, text)
			}
		}
		if strings.Contains(got.Problem, "in doubt") != c.resolves || strings.Contains(got.Helps, "START CHANNEL") != c.starts {
			t.Errorf("%s: %s", name, text)
		}
	}
}

// The channel also holds back the definitions that the rebuilt member needs, so it cannot wait for max_wait.
func TestStalls_RebuiltPartner_IsNamedBeforeMessagesAreLate(t *testing.T) {
	t.Parallel()
	s, b := newGateway(t, "")
	b.Waiting[0].Since = s.At
	b.LastError.ID = errorInDoubt
	if got := StalledChannels(&s.Facts); len(got) != 1 || got[0].Level != apitype.StallWarning || !strings.HasPrefix(got[0].Problem, "Messages wait for channel TO.QM3") {
		t.Errorf("%+v", got)
	}
}
