package cli

import (
	"bytes"
	"context"
	"crypto/x509/pkix"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/crypto/bcrypt"

	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/e2e/testdir"
	"github.com/situationd/situationd/mqengine/transport/tlstest"
)

// clusterSite has QM1, the full repository of C1 and C2, and QM2 and QM3 with the same queues. A queue is named
// KIND.N, where N instances have a message and no reader. Only QM3 has LONE, and no rule watches BARE.
type clusterSite struct {
	*realSite
	relays  map[string]*httptest.Server // of the members that answer
	readyAt time.Time                   // when all daemons had a sample
}

var queueKinds = []string{"PLAIN", "HELD", "SEEN", "FORMULA", "BOTH"}

const clusterRules = `version: 3
situations:
  - availability: {name: Acting, queue: [PLAIN.*, HELD.*, BOTH.*], by: priority, max_wait: 6s, redistribute: true}
  - availability: {name: Observing, queue: SEEN.*, by: priority, max_wait: 6s, redistribute: true, observe: true}
  - name: Formula
    watch: {queue: FORMULA.*}
    formula: IPPROCS == 0 and CURDEPTH > 0
    recovery: IPPROCS > 0
    sample: 1s
    actions: [{priority: 0}, {redistribute: true}]
    on_clear: revert
  - {name: Deep, watch: {queue: LONE}, formula: CURDEPTH > 99, sample: 1s, alert: {summary: deep}}
`

func newClusterSite(t *testing.T) *clusterSite {
	t.Helper()
	dir := testdir.Short(t)
	s := &clusterSite{realSite: &realSite{mockSite: &mockSite{t: t, file: filepath.Join(dir, "members.yaml")}, dir: dir}, relays: map[string]*httptest.Server{}}
	if err := must(tlstest.NewAuthority("test")).Issue(dir, pkix.Name{CommonName: "localhost"}, time.Now().Add(time.Hour)); err != nil {
		t.Fatal(err)
	}
	hash := must(bcrypt.GenerateFromPassword([]byte("secret"), bcrypt.MinCost))
	s.write("web.yaml", fmt.Sprintf("tls_server_config: {cert_file: cert.pem, key_file: key.pem}\nbasic_auth_users: {alice: %s, peer: %[1]s}\n", hash))
	s.write("password", "secret")
	s.write("admin.yaml", "basic_auth: {username: alice, password_file: password}\n")
	s.write("rules.yaml", clusterRules)
	names, members := []string{"QM1", "QM2", "QM3"}, ""
	urls := make([]atomic.Value, len(names))
	for i, qmgr := range names {
		s.relays[qmgr] = httptest.NewServer(s.relay(qmgr, &urls[i]))
		t.Cleanup(s.relays[qmgr].Close)
		members += fmt.Sprintf("- {targets: [%q], labels: {__qmgr: %s}}\n", s.relays[qmgr].Listener.Addr(), qmgr)
	}
	s.write("members.yaml", members)
	var repository int
	for i, qmgr := range names {
		listener := must(new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0"))
		port := listener.Addr().(*net.TCPAddr).Port
		if i == 0 {
			repository = port
		}
		s.write(qmgr+".mqsc", clusterDefinitions(qmgr, port, repository))
		config := strings.Replace(fmt.Sprintf(protectConfigFile, qmgr), "listen: none", fmt.Sprintf("listen: %q", listener.Addr()), 1)
		listener.Close()
		urls[i].Store(s.startDaemon(s.write(qmgr+".yaml", config+"observe: false\nstartup_grace: 1s\n"), dir))
	}
	s.startApplications()
	s.readyAt = time.Now()
	return s
}

func clusterDefinitions(qmgr string, port, repository int) string {
	const attributes = "DEFPSIST(YES) DEFBIND(NOTFIXED) CLWLPRTY(5) CLWLUSEQ(ANY) MONQ(MEDIUM)"
	text := "DEFINE NAMELIST(BOTH) NAMES(C1,C2)\nDEFINE QLOCAL(DLQ)\nALTER QMGR DEADQ(DLQ)\n"
	text += fmt.Sprintf("DEFINE CHANNEL(TO.%s) CHLTYPE(CLUSRCVR) CONNAME('127.0.0.1(%d)') CLUSNL(BOTH)\n", qmgr, port)
	if port == repository {
		return text + "ALTER QMGR REPOSNL(BOTH)\n"
	}
	text += fmt.Sprintf("DEFINE CHANNEL(TO.QM1) CHLTYPE(CLUSSDR) CONNAME('127.0.0.1(%d)') CLUSNL(BOTH)\nDEFINE QLOCAL(BARE) CLUSTER(C1)\n", repository)
	for _, kind := range queueKinds {
		cluster := "CLUSTER(C1)"
		if kind == "BOTH" {
			cluster = "CLUSNL(BOTH)"
		}
		for dead := range 3 {
			text += fmt.Sprintf("DEFINE QLOCAL(%s.%d) %s %s\n", kind, dead, cluster, attributes)
		}
	}
	if qmgr == "QM3" {
		text += "DEFINE QLOCAL(LONE) CLUSTER(C2) " + attributes + "\n"
	}
	return text
}

// startApplications starts the readers, holds the queues HELD.N on all members, and then puts the messages.
func (s *clusterSite) startApplications() {
	var readers sync.WaitGroup
	s.t.Cleanup(readers.Wait)
	unread := [][2]string{{"QM3", "LONE"}}
	for _, kind := range queueKinds {
		for dead := range 3 {
			for i, qmgr := range []string{"QM2", "QM3"} {
				queue := fmt.Sprint(kind, ".", dead)
				if i < dead {
					unread = append(unread, [2]string{qmgr, queue})
					continue
				}
				readers.Go(func() { s.execute(s.t.Context(), "", "q", "-I"+queue, "-m"+qmgr, "-w600000") })
			}
		}
	}
	for dead := range 3 {
		s.hold(fmt.Sprint("HELD.", dead))
	}
	for _, at := range unread {
		target, messages := at[0]+"/"+at[1], "m\n" // an addressed message stays on its instance
		if slices.Contains([]string{"PLAIN.1", "BOTH.1", "FORMULA.1"}, at[1]) {
			target, messages = at[1], strings.Repeat(messages, 4) // the cluster leaves some of these here
		}
		if code, output := s.execute(s.t.Context(), messages, "q", "-o"+target, "-m"+at[0], "-ap"); code != 0 {
			s.t.Fatal(output)
		}
	}
}

// confirmed completes a change of the whole site. The members of a busy machine need longer than usual.
const confirmed = " --yes --timeout 1m"

func (s *clusterSite) hold(queue string) {
	s.succeed("hold " + queue + " --reason CHG1 --site" + confirmed)
}

// execute runs a program as on the site's first host, where all daemons run too.
func (s *clusterSite) execute(ctx context.Context, input string, line ...string) (code int, output string) {
	var out, notes bytes.Buffer
	environ := []string{"SITUATIOND_DATA=" + s.dir, "SITUATIOND_CONFIG_DIR=" + s.dir}
	code = Run(ctx, line, &cmdutil.Env{Stdin: strings.NewReader(input), Stdout: &out, Stderr: &notes, UID: os.Getuid(), Environ: environ})
	return code, out.String() + notes.String()
}

// print returns the output of a command, whatever its exit code.
func (s *clusterSite) print(command string) string {
	_, output := s.execute(s.t.Context(), "", strings.Fields("situationd "+command)...)
	return output
}

func (s *clusterSite) succeed(command string) {
	s.t.Helper()
	if code, output := s.execute(s.t.Context(), "", strings.Fields("situationd "+command)...); code != 0 {
		s.t.Fatalf("%s: exit code %d\n%s", command, code, output)
	}
}

// page returns a page of a member's console.
func (s *clusterSite) page(qmgr, path string) string {
	request := must(http.NewRequestWithContext(s.t.Context(), http.MethodGet, s.relays[qmgr].URL+path, http.NoBody))
	request.Header.Set("Accept", "text/html")
	request.SetBasicAuth("alice", "secret")
	response := must(s.relays[qmgr].Client().Do(request))
	defer response.Body.Close()
	return string(must(io.ReadAll(response.Body)))
}

// silence cuts a member's daemon off from the other daemons and from the commands.
func (s *clusterSite) silence(qmgr string) {
	s.relays[qmgr].Close()
	delete(s.relays, qmgr)
}
