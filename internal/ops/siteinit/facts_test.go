package siteinit

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// script writes a file below the host's root, which can be run.
func (h testHost) script(name, text string) {
	path := filepath.Join(h.root, name)
	if err := makeDir(filepath.Dir(path)); err != nil {
		h.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o755); err != nil {
		h.Fatal(err)
	}
}

// Not parallel: a program cannot be run while another test's child has inherited it open for writing.
func TestGather_FindsInstallationStandbyAndFolders(t *testing.T) {
	h := newTestHost(t, "QM1")
	h.script("etc/opt/mqm/mqinst.ini", "Installation:\n   Name=Installation2\n   FilePath=/opt/mqm10\n")
	h.script("etc/group", "mqm:x:990:alice\n")
	h.script("opt/mqm10/bin/dspmq", `#!/bin/sh
echo 'QMNAME(QM1)   STATUS(RUNNING AS STANDBY) STANDBY(PERMITTED)'
case "$*" in *-x*) printf '    INSTANCE(%s) MODE(%s)\n' MQ1A ACTIVE mq1b STANDBY ;; esac
echo 'QMNAME(QM2)   STATUS(ENDED NORMALLY) STANDBY(NOT PERMITTED)'
echo 'QMNAME(QM3)   STATUS(REPLICA) ROLE(REPLICA) INSTANCE(alpha) QUORUM(3/3)'
`)
	h.script("opt/mqm10/bin/dspmqinf", "#!/bin/sh\nprintf 'QueueManager:\\n   Name=QM3\\n   Prefix=/mnt/mq\\n   Directory=QM3\\n'\n")
	h.script("var/mqm/mqs.ini", "#* DataPath=/comment\r\nQueueManager:\r\n   Name=QM1\r\n   Prefix=/var/mqm\r\n   Directory=QM1\r\n   DataPath=/MQ HA/QM1\r\n"+
		"QueueManager:\n   Name = QM2\n   Prefix="+h.root+"/var/mqm\n   Directory=QM2\nLogDefaults:\n   Prefix=/log\n")
	h.script("disk/QM2/qm.ini", "")
	h.script("var/mqm/qmgrs/other", "")
	if err := os.Symlink(h.root+"/disk/QM2", h.root+"/var/mqm/qmgrs/QM2"); err != nil {
		t.Fatal(err)
	}
	host, err := Gather(t.Context(), Place{Root: h.root, Dir: h.path(""), Data: h.root + systemData}, "")
	if err != nil || len(host.QMgrs) != 3 || host.Group != NotInGroup || len(host.Warnings) > 0 {
		t.Fatalf("%+v, %v", host, err)
	}
	for i, want := range []QMgr{
		{Instances: []string{"mq1a", "mq1b"}, MayFailOver: true, Daemon: Daemon{Folders: []string{"/MQ HA/QM1"}}},
		{Daemon: Daemon{Folders: []string{target(h.root) + "/disk/QM2"}}},
		{MayFailOver: true, Daemon: Daemon{Folders: []string{"/mnt/mq"}}},
	} {
		q := host.QMgrs[i]
		if !slices.Equal(q.Instances, want.Instances) || q.MayFailOver != want.MayFailOver || !slices.Equal(q.Daemon.Folders, want.Daemon.Folders) {
			t.Errorf("got %+v, want %+v", q, want)
		}
	}
}

func TestPlan_FollowsTheInstallationAndTheFolders(t *testing.T) {
	t.Parallel()
	const dropIn = "../systemd/system/situationd.service.d/" + foldersDropIn
	h, join := newTestHost(t, "QM2"), Request{From: someSite()}
	h.init(join)
	h.edit("situationd.yaml", "observe: false", "observe: true")
	h.facts = func(host *Host) {
		host.QMgrs[0].Daemon.Library = "/opt/mqm10/lib64/libmqm_r.so"
		host.QMgrs[0].Daemon.Folders = []string{"/MQ HA/100%", "/mnt/QM2"}
	}
	h.prints(h.init(Request{}), "now connects with /opt/mqm10/", "systemctl restart situationd")
	h.has("situationd.yaml", "/opt/mqm10/", "observe: true")
	h.has(dropIn, "[Service]\nReadWritePaths=\"-/MQ HA/100%%\"\nReadWritePaths=-/mnt/QM2\n")
	h.isUpToDate(join)

	h.facts = nil
	h.prints(h.init(Request{}), "systemctl daemon-reload")
	if strings.Contains(h.read("situationd.yaml"), "mqm10") || h.read(dropIn) != "" {
		t.Error("the former installation or folder stays")
	}
}

func TestPlan_AddsTheGroupOnlyIfTheDaemonNeedsIt(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		group           Membership
		granted, silent bool
		edit            string
		step, note      bool
	}{
		"in the group":        {group: InGroup},
		"unknown":             {group: GroupUnknown},
		"removed from it":     {group: NotInGroup, step: true},
		"own authorities":     {group: NotInGroup, granted: true},
		"a client connection": {group: NotInGroup, edit: "mqi\n  mqi: {channel: SITD}"},
		"runmqsc":             {group: NotInGroup, edit: "runmqsc", step: true},
		"runmqsc with sudo":   {group: NotInGroup, edit: "runmqsc\n  runmqsc: {command: [sudo, -u, mqm, runmqsc]}"},
		"no answer":           {group: NotInGroup, silent: true, note: true},
	} {
		h := newTestHost(t, "QM2")
		h.init(Request{From: someSite()})
		h.edit("situationd.yaml", "connect: mqi", "connect: "+cmp.Or(c.edit, "mqi"))
		h.facts = func(host *Host) {
			host.Group = c.group
			host.QMgrs[0].Granted = c.granted
			if c.silent {
				host.QMgrs[0].Silent = "does not run"
			}
		}
		p := h.init(Request{})
		step := slices.ContainsFunc(p.Steps, func(s Step) bool { return s.Command[0] == "usermod" })
		if note := strings.Contains(strings.Join(p.Notes, ""), "usermod"); step != c.step || note != c.note {
			t.Errorf("%s: steps %v, notes %q", name, p.Steps, p.Notes)
		}
		if c.step {
			h.prints(p, "REFRESH SECURITY", "systemctl restart")
		}
	}
}

func TestWithInstances(t *testing.T) {
	t.Parallel()
	q := &QMgr{Instances: []string{"a", "b"}}
	for _, c := range []struct {
		hosts, want string
		certain     bool
	}{
		{"a.example", "a.example b", true},
		{"b a", "b a", true},
		{"192.0.2.1 192.0.2.2", "192.0.2.1 192.0.2.2", true},
		{"192.0.2.1", "a b", false},
		{"a c", "a b", false},
		{"192.0.2.1 b", "192.0.2.1 b", true},
	} {
		if got, certain := q.withInstances(strings.Fields(c.hosts)); strings.Join(got, " ") != c.want || certain != c.certain {
			t.Errorf("%s: %q, %v", c.hosts, got, certain)
		}
	}
}

func TestPlan_AddsAStandbyThatAppears(t *testing.T) {
	t.Parallel()
	first, second := newTestHost(t, "QM1"), newTestHost(t, "QM3")
	first.facts = func(host *Host) { host.QMgrs[0].MayFailOver = true }
	first.prints(first.init(Request{}), "QM1 can fail over to a standby")
	first.facts = func(host *Host) { host.QMgrs[0].Instances = []string{"mq1", "mq1b"} }
	first.prints(first.init(Request{}), "New address of QM1: mq1:9420 mq1b:9420.")
	first.isUpToDate(Request{})

	first.prints(first.init(Request{Members: []Member{{QMgr: "QM1", Hosts: []string{"mq1"}}}}), "QM1 has a standby")
	first.isUpToDate(Request{})

	second.facts = func(host *Host) { host.QMgrs[0].Instances = []string{"mq2b", "mq3"} }
	second.prints(second.init(Request{From: first.bundle()}), "run on mq1: situationd init --member QM3=mq2b:9421,mq3:9421")
}

func TestPlan_TellsARebuiltMemberFromItsFormerRecord(t *testing.T) {
	t.Parallel()
	h := newTestHost(t, "QM1")
	rebuild := func(qmid, host string) {
		h.facts = func(found *Host) {
			q := &found.QMgrs[0]
			q.Records = append(q.Records, Record{QMgr: "QM3", QMID: qmid, Cluster: "C1", Hosts: []string{host}})
		}
	}
	rebuild("QM3_2029-01-01_00.00.00", "second")
	h.prints(h.init(Request{}), "QM3  second:9420", "RESET CLUSTER('C1') ACTION(FORCEREMOVE) QMID('QM3_2020-01-01_00.00.00')")
	rebuild("QM3_2029-06-01_00.00.00", "third")
	p := h.init(Request{})
	if h.prints(p, "QM3 was rebuilt", "situationd init --member QM3=third:9420"); !p.Empty() {
		t.Error("a CONNAME has changed an address without a request")
	}
	p = h.init(Request{Members: []Member{{QMgr: "QM3", Hosts: []string{"management"}}}})
	if strings.Contains(strings.Join(p.Notes, ""), "was rebuilt") {
		t.Errorf("the note outlasts a stated address: %q", p.Notes)
	}
}

func TestPlan_GivesLocalDaemonsDifferentPorts(t *testing.T) {
	t.Parallel()
	alsoHasQM2 := func(host *Host) {
		host.QMgrs = append(host.QMgrs, QMgr{Name: "QM2", Daemon: Daemon{QMgr: "QM2", Connect: "mqi"}, Silent: "does not run"})
	}
	first, joined := newTestHost(t, "QM1"), newTestHost(t, "QM1")
	first.facts = alsoHasQM2
	first.prints(first.init(Request{}), "QM1  mq1:9420", "QM2  mq2a:9421 mq2b:9421")

	// The first host of this site could not know that the two addresses float to one host.
	joined.init(Request{From: someSite()})
	joined.facts = alsoHasQM2
	both := Request{From: someSite(), QMgrs: []string{"QM2"}}
	joined.refuses(both, "would both listen on port 9420 of this host, and nothing was changed; on mq1 run: situationd init --member QM2=mq2:9421")
	joined.edit("situationd.yaml", `":9420"`, `":9500"`)
	joined.init(both)
}

func TestPlan_ExtendsOnlyAnAddressFromTheCluster(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		conname, stated, want string
	}{
		"stated":                    {"mq1", "mq1", "situationd init --member QM1=mq1:9420,mq1b:9420"},
		"an address of this host":   {"192.0.2.1", "", "New address of QM1: 192.0.2.1:9420 mq1b:9420."},
		"an address of no instance": {"192.0.2.9", "", "situationd init --member QM1=mq1:9420,mq1b:9420"},
	} {
		h := newTestHost(t, "QM1")
		var instances []string
		h.facts = func(host *Host) {
			host.Names = []string{"mq1"}
			host.Addresses = []string{"192.0.2.1"}
			host.QMgrs[0].Records[0].Hosts = []string{c.conname}
			host.QMgrs[0].Instances = instances
		}
		h.init(Request{Members: []Member{{QMgr: "QM1", Hosts: strings.Fields(c.stated)}}})
		instances = []string{"mq1", "mq1b"}
		p := h.init(Request{})
		h.prints(p, c.want)
		if onlyAdvises := strings.Contains(c.want, "--member"); p.Empty() != onlyAdvises || (len(p.Notes) > 0 && strings.Contains(p.Notes[0], "has a standby")) != onlyAdvises {
			t.Errorf("%s: changes %q, notes %q", name, p.Changes, p.Notes)
		}
	}
}

func TestPlan_FindsItsUnitsWithoutTheHistory(t *testing.T) {
	t.Parallel()
	h := newTestHost(t, "QM1")
	h.init(Request{})
	h.facts = func(host *Host) {
		host.QMgrs = append(host.QMgrs, QMgr{Name: "QM3", Daemon: Daemon{QMgr: "QM3", Connect: "mqi"}, Silent: "does not run"})
	}
	h.init(Request{QMgrs: []string{"QM3"}})
	check := func(want ...string) {
		t.Helper()
		h.remove(historyFile)
		var units []string
		for _, d := range h.init(Request{}).Daemons {
			units = append(units, d.Unit())
		}
		if !slices.Equal(units, want) {
			t.Errorf("the units are %q, want %q", units, want)
		}
	}
	check("situationd", "situationd@QM3")
	h.init(Request{Without: []string{"QM1"}})
	check("situationd@QM3")
}
