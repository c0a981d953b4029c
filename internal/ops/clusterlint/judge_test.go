package clusterlint

import (
	"slices"
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/rulefile"
)

// healthyCluster returns each member's view of a cluster without findings. It has two full repositories without
// queues, on separate hosts, and two members with the same queue.
func healthyCluster() []*View {
	members := func() []Row {
		var out []Row
		for _, name := range []string{"QM1", "QM2", "QM3", "QM4"} {
			kind := "NORMAL"
			if name == "QM1" || name == "QM2" {
				kind = "REPOS"
			}
			out = append(out, Row{
				"CLUSQMGR": name, "QMID": name + "_1", "CLUSTER": "C1", "QMTYPE": kind, "CHANNEL": "C1." + name,
				"CONNAME": "host" + name[2:] + "(1414)",
			})
		}
		return out
	}
	var views []*View
	for _, name := range []string{"QM1", "QM2", "QM3", "QM4"} {
		v := &View{
			QMgr: name, Self: Row{"QMNAME": name, "QMID": name + "_1", "DEADQ": "DLQ", "CLWLUSEQ": "LOCAL"},
			Queues: []Row{{"QUEUE": "DLQ", "USAGE": "NORMAL"}}, Members: members(),
		}
		for _, m := range v.Members {
			m["DEFTYPE"] = "CLUSSDRA"
			if m["CLUSQMGR"] == name {
				m["DEFTYPE"] = "CLUSRCVR"
			} else if m["CLUSQMGR"] == "QM1" || name == "QM1" && m["CLUSQMGR"] == "QM2" {
				m["DEFTYPE"] = "CLUSSDRB"
			}
		}
		for _, host := range []string{"QM3", "QM4"} {
			v.Instances = append(v.Instances, Row{"QUEUE": "PAY", "CLUSTER": "C1", "CLUSQMGR": host, "QMID": host + "_1", "DEFBIND": "NOTFIXED", "DEFPSIST": "YES"})
			if host == name {
				v.Queues = append(v.Queues, Row{"QUEUE": "PAY", "CLUSTER": "C1", "CLWLUSEQ": "QMGR", "MAXDEPTH": "5000", "MAXMSGL": "4194304", "BOTHRESH": "0", "USAGE": "NORMAL"})
			}
		}
		views = append(views, v)
	}
	return views
}

// set changes an attribute of a member in all views.
func set(views []*View, member, attr, value string) {
	for _, v := range views {
		for _, m := range v.Members {
			if m["CLUSQMGR"] == member {
				m[attr] = value
			}
		}
	}
}

func backOutThroughAlias(v *View, target string) {
	v.Queues = append(v.Queues, Row{"QUEUE": "APP", "BOTHRESH": "3", "BOQNAME": "APP.BO"})
	v.Aliases = []Row{{"QUEUE": "APP.BO", "TARGET": target, "TARGTYPE": "QUEUE"}}
}

func addUnansweredSender(v *View, channel, address string) {
	v.Members = append(v.Members, Row{"CLUSQMGR": "SYSTEM.TEMPUUID." + address, "CLUSTER": "C1", "CHANNEL": channel, "CONNAME": address, "DEFTYPE": "CLUSSDR", "QMTYPE": "REPOS"})
}

func rules(t *testing.T, text string) *rule.Set {
	t.Helper()
	out, problems := rulefile.Load(yamlfile.File{Name: "r", Data: []byte("version: 3\ndefaults: {sample: 5m, for: 1 sample}\nsituations:\n" + text)})
	if out == nil {
		t.Fatal(problems)
	}
	return out
}

func TestJudge(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		plant func(*testing.T, []*View)
		check string // the only finding, blank for none
		text  string // a part of the finding's text
		fix   string // one of the finding's commands
	}{
		"nothing wrong": {func(*testing.T, []*View) {}, "", "", ""},
		"no full repository": {func(_ *testing.T, v []*View) { set(v, "QM1", "QMTYPE", "NORMAL"); set(v, "QM2", "QMTYPE", "NORMAL") },
			"full-repositories", "error: the cluster has no full repository", ""},
		"one full repository": {func(_ *testing.T, v []*View) {
			set(v, "QM2", "QMTYPE", "NORMAL")
			v[0].Members[1]["DEFTYPE"] = "CLUSSDRA"
		},
			"full-repositories", "QM1 is the only full repository", ""},
		"three full repositories": {func(_ *testing.T, v []*View) {
			for _, view := range v {
				view.Members = append(view.Members, Row{"CLUSQMGR": "QM5", "QMID": "QM5_1", "CLUSTER": "C1", "QMTYPE": "REPOS", "DEFTYPE": "CLUSSDRA", "CHANNEL": "C1.QM5", "CONNAME": "host5(1414)"})
			}
			v[0].Members[4]["DEFTYPE"], v[1].Members[4]["DEFTYPE"] = "CLUSSDRB", "CLUSSDRB"
		}, "full-repositories", "3 queue managers are full repositories: QM1, QM2 and QM5", ""},
		"both repositories on one host": {func(_ *testing.T, v []*View) { set(v, "QM2", "CONNAME", "HOST1(1415)") },
			"repositories-one-host", "QM1 and QM2, are on the host host1", ""},
		"a repository that hosts queues": {func(_ *testing.T, v []*View) {
			for _, view := range v {
				view.Instances = append(view.Instances, Row{"QUEUE": "ORDERS", "CLUSTER": "C1", "CLUSQMGR": "QM1", "QMID": "QM1_1", "DEFBIND": "OPEN"})
			}
		}, "repository-with-queues", "QM1: warning: the full repository hosts application queues: ORDERS", ""},
		"bound on open": {func(_ *testing.T, v []*View) {
			for _, view := range v {
				for _, i := range view.Instances {
					i["DEFBIND"] = "OPEN"
				}
			}
		}, "bind-on-open", "DEFBIND(OPEN) on PAY", ""},
		"instances that differ in an advertised attribute": {func(_ *testing.T, v []*View) { v[2].Instances[0]["DEFPSIST"] = "NO" },
			"differing-instances", "the instances of PAY differ in DEFPSIST: NO on QM3, YES on QM4", ""},
		"instances that differ in a limit": {func(_ *testing.T, v []*View) { v[3].Queues[1]["MAXDEPTH"] = "999" },
			"differing-instances", "QM4: warning: the instances of PAY differ in MAXDEPTH: 5000 on QM3, 999 on QM4", "ALTER QLOCAL('PAY') MAXDEPTH(5000)"},
		"no dead-letter queue": {func(_ *testing.T, v []*View) { v[0].Self["DEADQ"] = "" },
			"no-dead-letter-queue", "QM1: warning: the queue manager has no dead-letter queue", "ALTER QMGR DEADQ(SYSTEM.DEAD.LETTER.QUEUE)"},
		"a dead-letter queue that does not exist": {func(_ *testing.T, v []*View) { v[0].Self["DEADQ"] = "GONE" },
			"no-dead-letter-queue", "DEADQ names GONE", "DEFINE QLOCAL('GONE') DEFPSIST(YES)"},
		"a loopback address": {func(_ *testing.T, v []*View) { set(v, "QM3", "CONNAME", "127.0.0.1(1414)") },
			"loopback-address", "QM3: error: the CLUSRCVR C1.QM3 has CONNAME(127.0.0.1)", ""},
		"a transmission queue with USAGE(NORMAL)": {func(_ *testing.T, v []*View) {
			v[0].Queues = append(v[0].Queues, Row{"QUEUE": "XQ", "USAGE": "NORMAL", "CURDEPTH": "0", "IPPROCS": "0", "OPPROCS": "0"})
			v[0].Channels = []Row{{"CHANNEL": "TO.FAR", "CHLTYPE": "SDR", "XMITQ": "XQ"}}
		}, "transmission-queue-usage", "XQ is the transmission queue of CHANNEL(TO.FAR), but has USAGE(NORMAL)", "ALTER QLOCAL('XQ') USAGE(XMITQ)"},
		"a transmission queue with USAGE(NORMAL) and messages": {func(_ *testing.T, v []*View) {
			v[0].Queues = append(v[0].Queues, Row{"QUEUE": "XQ", "USAGE": "NORMAL", "CURDEPTH": "7", "IPPROCS": "0", "OPPROCS": "0"})
			v[0].Self["DEFXMITQ"] = "XQ"
		}, "transmission-queue-usage", "empty it before you set USAGE(XMITQ)", ""},
		"duplicate channel names": {func(_ *testing.T, v []*View) { set(v, "QM4", "CHANNEL", "C1.QM3") },
			"duplicate-channel", "QM3 and QM4 have a CLUSRCVR of the same name, C1.QM3", ""},
		"a recreated queue manager": {func(_ *testing.T, v []*View) {
			v[0].Members = append(v[0].Members, Row{"CLUSQMGR": "QM4", "QMID": "QM4_0", "CLUSTER": "C1", "QMTYPE": "NORMAL", "CHANNEL": "C1.QM4", "CONNAME": "host4(1414)"})
		}, "two-qmids", "the cluster knows QM4 by two QMIDs, QM4_0 and QM4_1", ""},
		"a backout threshold without a queue": {func(_ *testing.T, v []*View) {
			v[2].Queues[1]["BOTHRESH"] = "3"
			v[3].Queues[1]["BOTHRESH"] = "3"
			v[3].Queues[1]["BOQNAME"] = "DLQ"
		},
			"backout-queue", "QM3: warning: PAY has BOTHRESH(3) and no BOQNAME", "ALTER QLOCAL('PAY') BOQNAME('PAY.BACKOUT')"},
		"CLWLUSEQ(LOCAL) under a priority rule": {func(t *testing.T, v []*View) {
			v[2].Rules = rules(t, "  - {name: Idle, watch: {queue: PAY, cluster: C1}, formula: IPPROCS == 0, actions: [{priority: 0}]}\n")
		}, "local-under-priority", "QM3: warning: the rule Idle lowers the priority of PAY, which has CLWLUSEQ(LOCAL)", ""},
		"a backout queue behind an alias": {func(_ *testing.T, v []*View) { backOutThroughAlias(v[0], "DLQ") }, "", "", ""},
		"a backout queue in the cluster":  {func(_ *testing.T, v []*View) { backOutThroughAlias(v[0], "PAY") }, "", "", ""},
		"an alias of a missing backout queue": {func(_ *testing.T, v []*View) { backOutThroughAlias(v[0], "GONE") },
			"backout-queue", "an alias of GONE", "DEFINE QLOCAL('GONE')"},
		"a queue that backs out to itself": {func(_ *testing.T, v []*View) { backOutThroughAlias(v[0], "APP") }, "backout-queue", "the queue itself", ""},
		"a dead-letter queue that is an alias": {func(_ *testing.T, v []*View) {
			v[0].Self["DEADQ"], v[0].Aliases = "DEAD", []Row{{"QUEUE": "DEAD", "TARGET": "DLQ"}}
		}, "no-dead-letter-queue", "no such local queue", ""},
		"a clustered alias without a queue": {func(_ *testing.T, v []*View) { v[2].Aliases = []Row{{"QUEUE": "A", "CLUSTER": "C1", "TARGET": "GONE"}} },
			"alias-target", "A has TARGET(GONE)", ""},
		"a cluster in two halves": {func(_ *testing.T, v []*View) {
			for i, view := range v {
				view.Members = []Row{view.Members[i%2], view.Members[i%2+2]}
			}
			v[3].Members[0]["DEFTYPE"] = "CLUSSDRB"
		}, "split-cluster", "one part has QM1 and QM3; another has QM2 and QM4", ""},
		"no sender between the repositories": {func(_ *testing.T, v []*View) { v[0].Members[1]["DEFTYPE"] = "CLUSSDRA" },
			"repositories-unlinked", "QM1: error: the full repository has no CLUSSDR to the full repository QM2",
			"DEFINE CHANNEL('C1.QM2') CHLTYPE(CLUSSDR) CONNAME('host2(1414)') CLUSTER('C1')"},
		"a member without a sender": {func(_ *testing.T, v []*View) { v[2].Members[0]["DEFTYPE"] = "CLUSSDRA" },
			"no-cluster-sender", "QM3: warning", ""},
		"a sender to a partial repository": {func(_ *testing.T, v []*View) { v[2].Members[3]["DEFTYPE"] = "CLUSSDRB" },
			"sender-to-partial", "QM3: error: the CLUSSDR C1.QM4 leads to QM4", ""},
		"an unanswered sender to a partial repository": {func(_ *testing.T, v []*View) { addUnansweredSender(v[2], "C1.QM4", "host4") }, "sender-to-partial", "leads to QM4", ""},
		"a sender with another name": {func(_ *testing.T, v []*View) { addUnansweredSender(v[2], "TO.QM2", "HOST2") },
			"sender-unanswered", "the CLUSRCVR of QM2 at that address is named C1.QM2", ""},
		"a sender with another address": {func(_ *testing.T, v []*View) { addUnansweredSender(v[2], "C1.QM2", "host2(1515)") },
			"sender-unanswered", "QM2 has that CLUSRCVR at host2(1414)", ""},
		"one address twice": {func(_ *testing.T, v []*View) { set(v, "QM4", "CONNAME", "Host3") }, "duplicate-address", "QM3 and QM4 have the same CONNAME", ""},
		"a queue in another cluster": {func(_ *testing.T, v []*View) { v[2].Queues[0]["CLUSTER"] = "c1" },
			"not-a-member", "the cluster c1, although that cluster is named by QUEUE(DLQ)", ""},
		"another cluster in a namelist": {func(_ *testing.T, v []*View) {
			v[0].Self["REPOSNL"], v[0].Namelists = "ALL", []Row{{"NAMELIST": "ALL", "NAMES": "C1,C2"}}
		}, "not-a-member", "the cluster C2", ""},
		"a missing namelist": {func(_ *testing.T, v []*View) { v[2].Queues[0]["CLUSNL"] = "ALL" }, "no-cluster", "the namelist ALL", ""},
		"a cluster channel without a cluster": {func(_ *testing.T, v []*View) {
			v[2].Channels = []Row{{"CHANNEL": "TO.X", "CHLTYPE": "CLUSSDR"}, {"CHANNEL": "SYSTEM.DEF.CLUSSDR", "CHLTYPE": "CLUSSDR"}}
		}, "no-cluster", "TO.X has neither", ""},
		"an instance outside the cluster": {func(_ *testing.T, v []*View) { v[0].Queues = append(v[0].Queues, Row{"QUEUE": "PAY"}) },
			"unshared-instance", "QM1: warning: PAY is a cluster queue elsewhere", ""},
		"a disabled system queue of the cluster": {func(_ *testing.T, v []*View) {
			v[2].Queues = append(v[2].Queues, Row{"QUEUE": "SYSTEM.CLUSTER.COMMAND.QUEUE", "PUT": "ENABLED", "GET": "DISABLED"})
		}, "cluster-queue-disabled", "GET(DISABLED)", ""},
		"the cluster's transmission queue as the default": {func(_ *testing.T, v []*View) { v[2].Self["DEFXMITQ"] = "SYSTEM.CLUSTER.TRANSMIT.QUEUE" },
			"default-transmission-queue", "DEFXMITQ", ""},
		"a channel for shorter messages": {func(_ *testing.T, v []*View) {
			v[2].Channels = []Row{{"CHANNEL": "C1.QM3", "CHLTYPE": "CLUSRCVR", "CLUSTER": "C1", "MAXMSGL": "32768"}}
		}, "message-length", "MAXMSGL(32768), less than PAY", ""},
		"CLWLUSEQ(LOCAL) under an availability rule": {func(t *testing.T, v []*View) {
			v[2].Rules = rules(t, "  - availability: {queue: PAY, cluster: C1, by: priority}\n")
		}, "", "", ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			views := healthyCluster()
			c.plant(t, views)
			report := Judge(views)
			if c.check == "" {
				if len(report.Findings) > 0 || len(report.Notes) > 0 {
					t.Fatal(report)
				}
				return
			}
			if len(report.Findings) != 1 || report.Findings[0].Check != c.check {
				t.Fatalf("%+v", report.Findings)
			}
			f := &report.Findings[0]
			if text := f.String(); !strings.Contains(text, c.text) || f.Consequence == "" {
				t.Errorf("%s\nwant %s", text, c.text)
			}
			for _, command := range f.MQSC {
				if _, err := mqsc.ParseCommand(command); err != nil {
					t.Errorf("%s: %v", command, err)
				}
			}
			if (c.fix == "") != (len(f.MQSC) == 0) || c.fix != "" && !slices.Contains(f.MQSC, c.fix) {
				t.Errorf("commands %q, want %q", f.MQSC, c.fix)
			}
		})
	}
}

// A member that has never reached a repository reports that, and not that the cluster has none.
func TestJudge_NeverReachedARepository(t *testing.T) {
	t.Parallel()
	v := healthyCluster()[2]
	v.Instances, v.Members = nil, []Row{v.Members[2], {"CLUSQMGR": "SYSTEM.TEMPQMGR.host1(1414)", "CLUSTER": "C1", "QMTYPE": "REPOS"}}
	report := Judge([]*View{v})
	if len(report.Findings) != 1 || report.Findings[0].Reason != "no full repository was ever reached at host1(1414)" {
		t.Errorf("%+v", report.Findings)
	}
}

// A partial repository does not see the whole cluster, and the report has a note about that.
func TestJudge_NotesUncheckedMembers(t *testing.T) {
	t.Parallel()
	report := Judge(healthyCluster()[2:])
	if len(report.Findings) != 0 || len(report.Notes) != 2 || !strings.Contains(report.Notes[0], "no full repository was queried") ||
		!strings.HasSuffix(report.Notes[1], "unchecked: QM1, QM2") {
		t.Errorf("%+v", report)
	}
}

func TestJudge_MemberAskedTwice_CountsOnce(t *testing.T) {
	t.Parallel()
	views := healthyCluster()
	views[0].Self["DEADQ"] = ""
	if r := Judge(append(views, views[0])); len(r.Findings) != 1 || r.Asked != 4 {
		t.Errorf("%+v", r)
	}
}

func TestJudge_QueuesRefused_AreNotMissing(t *testing.T) {
	t.Parallel()
	views := healthyCluster()
	views[0].Self["DEADQ"], views[0].Refused, views[0].QueuesHidden = "HIDDEN", []string{"cannot read queues"}, true
	if r := Judge(views); len(r.Findings) > 0 || len(r.Notes) != 1 {
		t.Errorf("%+v", r)
	}
}
