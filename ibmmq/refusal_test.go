package ibmmq

import (
	"slices"
	"strings"
	"testing"

	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
)

const notAuthorized = "AMQ8135E: Not authorized.\n"

func TestRead_OnlyNothingFoundIsAnEmptyAnswer(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		noun, name, answer string
		failed             bool
		want               string // substring of the error; empty if none is expected
	}{
		{"QLOCAL", "A", ordersQueue, false, ""},
		{"QLOCAL", "A", "AMQ8147: WebSphere MQ object A not found.", true, ""},
		{"CHSTATUS", "*", "AMQ8420I: Channel Status not found.", true, ""},
		{"QSTATUS", "A", "AMQ8565E: Queue Status not found.", true, ""},
		{"QLOCAL", "*", "", false, ""},
		{"QLOCAL", "*", "", true, "DISPLAY QLOCAL(*) on QM2 fails with no reason"},
		{"QLOCAL", "*", "AMQ9999E: Something new.", false, "fails with AMQ9999E: Something new."},
		{"QLOCAL", "*", "AMQ8147E: Not found.\n" + notAuthorized, true, "PROFILE('**') OBJTYPE(QUEUE)"},
		{"QLOCAL", "APP.*", ordersQueue + "AMQ8149S: IBM MQ object damaged.", false, "a part of DISPLAY QLOCAL(APP.*) on QM2 fails with AMQ8149S"},
		{"QSTATUS", "APP.*", strings.Repeat(notAuthorized, 5000), true, "fails with AMQ8135E: Not authorized; grant it there with SET AUTHREC PROFILE('APP.**')"},
		{"NAMELIST", "CL*", notAuthorized, true, "PROFILE('CL*.**') OBJTYPE(NAMELIST) GROUP('USER') AUTHADD(DSP)"},
		{"CHANNEL", "*", ordersQueue + notAuthorized, true, "OBJTYPE(CLNTCONN)"},
		{"CLUSQMGR", "*", notAuthorized, true, "SET AUTHREC OBJTYPE(QMGR)"},
	} {
		_, err := Read("QM2", displayCommand(c.noun, c.name), mqsc.Result{Failed: c.failed, Responses: mqsc.ParseResponses(c.answer)})
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s(%s) answered with %.60q: %v, want %q", c.noun, c.name, c.answer, err, c.want)
		}
	}
}

// If the repository refuses an inquiry, the queue may still have other instances.
func TestSample_RepositoryRefuses_InstancesAreUnknown(t *testing.T) {
	t.Parallel()
	for name, repository := range map[string]*script{
		"queues":  {answers: map[string]string{"DISPLAY QCLUSTER": notAuthorized, "DISPLAY CLUSQMGR": twoMembers}},
		"members": {answers: map[string]string{"DISPLAY CLUSQMGR": notAuthorized}},
		"login":   {err: mqi.MQRC_NOT_AUTHORIZED},
	} {
		run := &script{answers: map[string]string{"DISPLAY QLOCAL": ordersQueue, "DISPLAY CLUSQMGR": twoMembers}}
		s := takeSample(t, open(t, run, Options{Repository: repository, RepositoryName: "QM1"}), Need{Queues: []string{"APP.ORDERS"}, Cluster: true})
		if s.Known["APP.ORDERS"] || len(s.Refused) != 1 || s.Refused[0].QMgr != "QM1" || len(s.Problems) != 1 || !strings.Contains(s.Problems[0], "SET AUTHREC") {
			t.Errorf("%s refused: known %v, problems %q", name, s.Known, s.Problems)
		}
	}
}

// A truncated record, or a value from a later release, is reported as missing rather than as 0 or DISABLED.
func TestSample_RecordOfUnknownShape_ValuesAreMissing(t *testing.T) {
	t.Parallel()
	cut, _, _ := strings.Cut(ordersQueue, "IPPROCS")
	for attribute, answer := range map[string]string{
		"IPPROCS":  cut,
		"PUT":      strings.Replace(ordersQueue, "PUT(ENABLED)", "PUT(7)", 1),
		"CURDEPTH": strings.Replace(ordersQueue, "CURDEPTH(17)", "CURDEPTH(many)", 1),
	} {
		run := &script{answers: map[string]string{"DISPLAY QLOCAL": answer}}
		c, need := open(t, run, Options{}), Need{Queues: []string{"APP.*"}}
		if s := takeSample(t, c, need); !slices.Contains(s.Queues[0].Missing, attribute) || len(s.Problems) != 1 || !strings.Contains(s.Problems[0], attribute) {
			t.Errorf("%s: missing %v, problems %q", attribute, s.Queues[0].Missing, s.Problems)
		}
		run.answers["DISPLAY QLOCAL"] = ordersQueue
		if s := takeSample(t, c, need); slices.Contains(s.Queues[0].Missing, attribute) || len(s.Problems) > 0 {
			t.Errorf("%s, later: missing %v, problems %q", attribute, s.Queues[0].Missing, s.Problems)
		}
	}
}

// A generic DISPLAY may silently omit a queue, so a queue that a rule names is also requested by name.
func TestSample_NamedQueueHiddenUnderPattern_IsUnknown(t *testing.T) {
	t.Parallel()
	run := &script{answers: map[string]string{"DISPLAY QLOCAL": ordersQueue, "DISPLAY QUEUE(APP.SECRET)": notAuthorized}}
	c, need := open(t, run, Options{}), Need{Queues: []string{"APP.*", "APP.NONE", "APP.SECRET"}}
	for i := range 2 {
		run.asked = nil
		if s := takeSample(t, c, need); names(s) != "APP.ORDERS APP.SECRET?" || len(s.Refused) != 1 {
			t.Errorf("sample %d: %s, problems %q", i, names(s), s.Problems)
		}
	}
	if len(run.asked[1]) != 1 {
		t.Errorf("a queue that does not exist is asked for again: %q", run.asked[1])
	}
}

func TestSample_ClientConnection_DoesNotHideItsChannel(t *testing.T) {
	t.Parallel()
	channel := func(name, kind string) string {
		return "AMQ8414I: Display Channel details.\n   CHANNEL(" + name + ")\n   CHLTYPE(" + kind + ")\n"
	}
	d := Display{Noun: "CHANNEL", Name: "*"}
	c := open(t, &script{answers: map[string]string{"DISPLAY CHANNEL": channel("A", "SVRCONN") + channel("A", "CLNTCONN") + channel("B", "CLNTCONN")}}, Options{})
	result, err := c.Command(t.Context(), displayCommand(d.Noun, d.Name))
	for _, rows := range [][]map[string]string{Rows(result), takeSample(t, c, Need{Displays: []Display{d}}).Displayed[d]} {
		if err != nil || len(rows) != 2 || rows[0]["CHLTYPE"] != "SVRCONN" || rows[1]["CHANNEL"] != "B" {
			t.Errorf("%v, %v", rows, err)
		}
	}
}
