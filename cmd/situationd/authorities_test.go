package main

import (
	"bytes"
	"context"
	"fmt"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/e2e/proctest"
	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/internal/e2e/testdir"
	"github.com/situationd/situationd/mqengine"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/mqengine/rest"
)

// authoritySite is a queue manager QM2 in a cluster with its full repository QM1. The daemon's user has no
// rights other than those in authority records.
type authoritySite struct {
	t       *testing.T
	data    string
	file    string // the configuration file
	conn    local.Conn
	granted []string // the SET commands that have run on QM2
}

func newAuthoritySite(t *testing.T, way string, all []exampleGrant) *authoritySite {
	data := testdir.Short(t)
	s := &authoritySite{t: t, data: data, file: filepath.Join(data, "d.yaml")}
	const queues = "DEFINE QLOCAL(APP.Q) CLUSTER(C1) DEFBIND(NOTFIXED) CLWLPRTY(5)\n" +
		"DEFINE PROCESS(APP) APPLICID(app)\nDEFINE QLOCAL(APP.BASE) TRIGGER INITQ(SYSTEM.DEFAULT.INITIATION.QUEUE) PROCESS(APP)\n" +
		"DEFINE QALIAS(APP.ALIAS) TARGET(APP.BASE) CLUSTER(C1) DEFBIND(NOTFIXED) CLWLPRTY(5)"
	first := s.start("QM1", "ALTER QMGR REPOS(C1)\n"+queues)
	for _, g := range all {
		s.run(g.command)
	}
	s.granted = nil
	second := s.start("QM2", "ALTER QMGR REPOS(C1) CONFIGEV(ENABLED)\n"+queues+"\nDEFINE CHANNEL(C1.QM1) CHLTYPE(CLUSSDR) CLUSTER(C1) CONNAME('"+conname(first)+"')")
	web := httptest.NewServer(rest.New(rest.Options{QueueManager: second, Principal: "sitd"}))
	t.Cleanup(web.Close)

	keys, more, move := "repository: QM1", "", "never"
	switch way {
	case "mqi":
		keys, more, move = fmt.Sprintf("mqi: {library: %s, helper: %s}", standIn.Library(t), standIn.Helper(t)), "automation: [ansible]", "{address: true}"
	case "mqweb":
		keys += fmt.Sprintf(", mqweb: {url: '%s', user: sitd, password_file: password}", web.URL)
	}
	for name, text := range map[string]string{
		"password": "secret",
		"d.yaml":   fmt.Sprintf("queue_manager: {name: QM2, connect: %s, %s}\nobserve: false\nrules: [r.yaml]\nhttp: {listen: '127.0.0.1:0'}\n%s\n", way, keys, more),
		"r.yaml": "version: 3\nsituations:\n  - availability: {name: app, queue: 'APP.*', cluster: C1, by: priority, redistribute: " + move + "}\n" +
			"  - {name: Busy, watch: {channel: C1.QM2}, formula: CLWLWGHT > 90, actions: [{weight: 1}]}\n",
	} {
		if err := os.WriteFile(filepath.Join(data, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for begin := time.Now(); len(s.run("DISPLAY QCLUSTER(APP.*)").Responses) < 4; proctest.Backoff(begin) {
		if time.Since(begin) > waitLimit {
			t.Fatal("the cluster does not form")
		}
	}
	return s
}

func conname(qm *mqengine.QueueManager) string { return strings.Replace(qm.Addr(), ":", "(", 1) + ")" }

// start starts a queue manager. Later commands go to it.
func (s *authoritySite) start(name, commands string) *mqengine.QueueManager {
	t, ctx := s.t, context.Background()
	folder, err := mqengine.Folder(s.data, name)
	if err == nil {
		err = mqengine.Create(ctx, mqengine.CreateOptions{Data: s.data, Name: name})
	}
	if err != nil {
		t.Fatal(err)
	}
	qm, err := mqengine.Start(ctx, mqengine.Options{Name: name, Folder: folder, Listen: "127.0.0.1:0", Reserve: -1})
	if err != nil {
		t.Fatal(err)
	}
	conn, err := qm.Connect(ctx, api.Appl{Tag: "admin"})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _, _ = conn.Disconnect(ctx), qm.Stop(ctx) })
	s.conn = conn
	s.run("DEFINE CHANNEL(C1." + name + ") CHLTYPE(CLUSRCVR) CLUSTER(C1) CONNAME('" + conname(qm) + "')")
	for command := range strings.SplitSeq(commands, "\n") {
		if result := s.run(command); result.Failed {
			t.Fatalf("%s: %v", command, result.Err())
		}
	}
	return qm
}

func (s *authoritySite) run(text string) mqsc.Result {
	s.t.Helper()
	cmd, err := mqsc.ParseCommand(text)
	if err != nil {
		s.t.Fatalf("%s: %v", text, err)
	}
	result, err := s.conn.Command(s.t.Context(), cmd)
	if err != nil {
		s.t.Fatalf("%s: %v", text, err)
	}
	if cmd.Verb == "SET" {
		s.granted = append(s.granted, text)
	}
	return result
}

// grant replaces all authority records of QM2 with the example's records for a way to connect. It omits the
// command except.
func (s *authoritySite) grant(all []exampleGrant, way, except string) {
	for _, text := range s.granted {
		record, _, _ := strings.Cut(strings.TrimPrefix(text, "SET"), " AUTHADD")
		s.run("DELETE" + record)
	}
	s.granted = nil
	s.run("DELETE QLOCAL(SITD.DAEMON)")
	for _, g := range all {
		// The engine's REST server reaches other queue managers as runmqsc does.
		needed := slices.Contains(g.ways, way) || way == "mqweb" && strings.Contains(g.command, "SYSTEM.MQSC.REPLY.QUEUE")
		if needed && g.command != except {
			s.run(g.command)
		}
	}
}

// findings runs doctor and returns its findings about authorities.
func (s *authoritySite) findings() string {
	cmd := exec.CommandContext(s.t.Context(), "situationd", "doctor", "--config", s.file)
	cmd.Env = append(os.Environ(), "SITUATIOND_DATA="+s.data, "SITUATIOND_PRINCIPAL=sitd")
	out, _ := cmd.CombinedOutput() // the output is checked, not the exit status
	if !bytes.Contains(out, []byte("ok: rules")) {
		s.t.Fatalf("%s", out)
	}
	return strings.Join(rightsFinding.FindAllString(string(out), -1), "\n")
}

var (
	rightsFinding = regexp.MustCompile(`(?m)^(missing|warning|unknown): (authority|connection|queues|sample):.*$`)
	fixCommand    = regexp.MustCompile(`SET AUTHREC (PROFILE\('[^']*'\) )?OBJTYPE\(\w+\) GROUP\('\w+'\) AUTHADD\([A-Z,]+\)|DEFINE QLOCAL\('[^']*'\)`)
	grantee       = regexp.MustCompile(`GROUP\('\w+'\)`) // without a connection, doctor names the user who runs the test
	grantParts    = regexp.MustCompile(`^SET AUTHREC (?:PROFILE\('([^'*]*)\**'\) )?(OBJTYPE\(\w+\)).*AUTHADD\((.*)\)$`)
)

// namesGrant reports whether text suggests a command with the same object as command and one of its authorities.
func namesGrant(text, command string) bool {
	parts := grantParts.FindStringSubmatch(command)
	if parts == nil {
		return strings.Contains(text, strings.Join(strings.Fields(command)[:2], " "))
	}
	return slices.ContainsFunc(fixCommand.FindAllString(text, -1), func(fix string) bool {
		return (strings.Contains(fix, parts[1]) || strings.Contains(fix, "'**'")) && strings.Contains(fix, parts[2]) &&
			slices.ContainsFunc(strings.Split(parts[3], ","), func(right string) bool { return strings.Contains(fix, right) })
	})
}

// The example's commands are sufficient for each way to connect. If any one of them is omitted, doctor reports
// it, and the commands that doctor suggests fix the problem.
func TestAuthorities_DoctorNamesEachLineOfTheExample(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	all, err := exampleGrants()
	if err != nil {
		t.Fatal(err)
	}
	for i := range all {
		all[i].command = strings.Replace(all[i].command, "'QM3'", "'QM1'", 1)
		if c := all[i].command; strings.Contains(c, "TRANSMIT") && strings.Contains(c, "PUT") {
			t.Errorf("PUT on a transmission queue reaches the whole cluster: %s", c)
		}
	}
	ways := []string{"mqweb", "mqi", "runmqsc"} // the cheapest first
	for n, way := range ways {
		t.Run(way, func(t *testing.T) {
			t.Parallel()
			s := newAuthoritySite(t, way, all)
			if s.grant(all, way, ""); s.findings() != "" {
				t.Fatalf("with the whole example:\n%s", s.findings())
			}
			for _, g := range all {
				tried := !*withSlow && slices.ContainsFunc(ways[:n], func(w string) bool { return slices.Contains(g.ways, w) })
				// The engine has no Advanced Message Security; package doctor tests that line.
				if !slices.Contains(g.ways, way) || tried || strings.Contains(g.command, "PROTECTION.POLICY") {
					continue
				}
				s.grant(all, way, g.command)
				text := s.findings()
				if !namesGrant(text, g.command) {
					t.Errorf("without %s:\n%s", g.command, text)
					continue
				}
				if n > 0 && !*withSlow {
					continue // these ways are slow, because they start processes
				}
				for _, fix := range fixCommand.FindAllString(text, -1) {
					s.run(grantee.ReplaceAllString(fix, "GROUP('sitd')"))
				}
				if after := s.findings(); after != "" {
					t.Errorf("without %s:\n%s\nand after these commands:\n%s", g.command, text, after)
				}
			}
		})
	}
}
