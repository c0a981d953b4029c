package estate

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func rowsOf(t *Table) []string {
	number := func(n *int) any {
		if n == nil {
			return "-"
		}
		return *n
	}
	var rows []string
	for i := range t.Members {
		r := &t.Members[i]
		if r.Normal != (r.Note == "") {
			r.Note = "normal and note disagree"
		}
		rows = append(rows, strings.TrimSpace(fmt.Sprintf("%s|%s|%v|%v|%s", r.QMgr, r.Daemon, number(r.NeedYou), number(r.Lowered), r.Note)))
	}
	return rows
}

func TestTable_CombinesDaemonsOfOneQueueManager(t *testing.T) {
	t.Parallel()
	const standby, waits = `,"standby":true`, `,"waits":"the daemon on mq2b acts"`
	down := serve(http.StatusBadGateway, "")
	for _, c := range []struct {
		a, b    http.HandlerFunc
		answers bool
		want    string
	}{
		{daemon("QM2", standby), daemon("QM2", ""), true, "acts (mq2b)|0|0|"},
		{daemon("QM2", waits), daemon("QM2", ""), true, "acts (mq2b)|0|0|"},
		{down, daemon("QM2", ""), true, "acts (mq2b)|0|0|mq2a.example.com:9420: 502 Bad Gateway"},
		{daemon("QM2", ""), daemon("QM2", ""), true, "acts (mq2a)|0|0|the daemon on mq2b acts too"},
		{daemon("QM2", ""), daemon("QM2", standby+`,"rules":{"revision":"b"}`), true, "acts (mq2a)|0|0|the daemon on mq2b has other rules (b)"},
		{daemon("QM2", standby), daemon("QM2", standby), false, "stands by (mq2a)|-|-|mq2a.example.com:9420: only the daemon on the standby host answers"},
		{daemon("QM2", waits), down, false, "waits (mq2a)|-|-|mq2b.example.com:9420: 502 Bad Gateway; mq2a.example.com:9420: this daemon does not act, and no acting daemon answers"},
		{daemon("QM2", `,"sample_error":"2059"`), daemon("QM2", standby), false, "acts (mq2a)|-|-|mq2a.example.com:9420: the queue manager does not answer its daemon: 2059"},
		{daemon("QM2", `,"ready":false,"not_ready":"no sample"`), daemon("QM2", standby), false, "not ready (mq2a)|-|-|mq2a.example.com:9420: the daemon is not ready: no sample"},
	} {
		m := network{"mq2a.example.com": c.a, "mq2b.example.com": c.b}.member("QM2", "mq2a.example.com", "mq2b.example.com")
		table := NewTable(Ask(t.Context(), []Member{m}, Options{}, ReadFacts))
		if got := rowsOf(table)[0]; got != "QM2|"+c.want || table.Members[0].Answers != c.answers {
			t.Errorf("got %s, answers %v\nwant QM2|%s", got, table.Members[0].Answers, c.want)
		}
	}
}

func TestTable_CountsEachProblemAndInstanceOnce(t *testing.T) {
	t.Parallel()
	const problem = `"problems":[{"qmgr":%q,"item":"PAY.IN","note":"no witness"}]}`
	net := network{
		"QM1": daemon("QM1", `,"attention":{"elsewhere":1,`+fmt.Sprintf(problem, "QM2")),
		"QM2": daemon("QM2", `,"attention":{"need_you":2,`+fmt.Sprintf(problem, "QM2")+
			`,"lowered":[{"queue":"A","attribute":"CLWLPRTY"},{"queue":"A","attribute":"CLWLUSEQ"},{"queue":"B"}]`),
		"QM3": daemon("QM3", `,"observe":true,"rules":{"revision":"b"},"lowered":[{"queue":"A","back":"would"}]`),
		"QM4": daemon("QM4", `,"attention":{"elsewhere":1,`+fmt.Sprintf(problem, "QM9")),
		"QM5": daemon("QM5", `,"protocol":5`),
		"QM6": daemon("QM6", `,"attention":null,"lowered":null`),
		"QM7": daemon("QM7", `,"holds":[{"queue":"*","allow_restore":true}]`),
		"QM8": http.NotFound,
	}
	var members []Member
	for name := range net {
		members = append(members, net.member(name, name))
	}
	table := NewTable(Ask(t.Context(), members, Options{}, ReadFacts))
	if diff := cmp.Diff([]string{"Rules aaaaaaaaaaaa: QM1, QM2, QM4, QM6, QM7", "Rules b: QM3"}, table.RevisionLines()); diff != "" {
		t.Error(diff)
	}
	const differ = "the rules differ from those of 1 other member" // the majority may have the old rules
	want := []string{
		"6 of 8 queue managers answer. 2 problems need you. 2 instances are lowered. 1 daemon only observes. 1 queue manager has a hold. Their rules differ. The numbers of 1 queue manager are incomplete.",
		"QM5|no answer|-|-|QM5:9420: the daemon's release is older than 0.10.0, and cannot work beside this one; upgrade that daemon, and restart it",
		"QM8|no answer|-|-|QM8:9420: the server is not a daemon: 404 Not Found",
		"QM2|acts|2|2|PAY.IN: no witness (and 1 more); " + differ,
		"QM4|acts|1|0|PAY.IN on QM9: no witness; " + differ,
		"QM6|acts|-|-|the daemon does not report all numbers; " + differ,
		"QM7|acts|0|0|on hold: * (restoring is allowed); " + differ,
		"QM1|acts|1|0|" + differ,
		"QM3|observes|0|0|the rules differ from those of 5 other members",
	}
	if diff := cmp.Diff(want, append([]string{table.Summary}, rowsOf(table)...)); diff != "" {
		t.Error(diff)
	}
}
