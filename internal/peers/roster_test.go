package peers

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/situations/sample"
)

// site fakes a network in which the daemon of QMn listens at qmn:1. It also holds QM1's view of the cluster.
type site struct {
	t    *testing.T
	path string
	log  bytes.Buffer

	mu             sync.Mutex
	rows           []sample.Row
	requests       map[string]int // by queue manager
	hanging        map[string]bool
	open, mostOpen int
	drained        atomic.Bool // all members
}

func (s *site) RoundTrip(req *http.Request) (*http.Response, error) {
	qmgr := strings.ToUpper(req.URL.Hostname())
	s.mu.Lock()
	s.requests[qmgr]++
	s.open++
	s.mostOpen = max(s.mostOpen, s.open)
	hangs := s.hanging[qmgr]
	s.mu.Unlock()
	defer func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.open--
	}()
	if hangs {
		<-req.Context().Done()
		return nil, req.Context().Err()
	}
	body := fmt.Sprintf(`{"protocol":6,"qmgr":%q,"qmid":"1","role":"acts","queues":[{"queue":"PAY","PUT":"ENABLED","service":"served"}]}`, qmgr)
	if s.drained.Load() {
		body = fmt.Sprintf(`{"drain":%q,`, apitype.DrainInEffect) + body[1:]
	}
	return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(strings.NewReader(body))}, nil
}

// asked returns the queue managers that got a request since the last call.
func (s *site) asked() string {
	synctest.Wait()
	s.mu.Lock()
	defer s.mu.Unlock()
	defer clear(s.requests)
	return strings.Join(slices.Sorted(maps.Keys(s.requests)), " ")
}

func (s *site) setRows(rows ...sample.Row) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.rows = rows
}

func (s *site) write(text string) {
	if err := os.WriteFile(s.path, []byte(text), 0o600); err != nil {
		s.t.Fatal(err)
	}
}

func rowOn(queue string, qmgrs ...string) sample.Row {
	row := sample.Row{Queue: queue, InstancesKnown: true, Instances: []sample.Instance{{QMgr: "QM1", Local: true}}}
	for _, name := range qmgrs {
		row.Instances = append(row.Instances, sample.Instance{QMgr: name})
	}
	return row
}

func firstQMgrs(n int) (names []string) {
	for i := range n {
		names = append(names, fmt.Sprint("QM", i+1))
	}
	return names
}

func listing(qmgrs ...string) string {
	var b strings.Builder
	for _, name := range qmgrs {
		fmt.Fprintf(&b, "- {targets: [\"%s:1\"], labels: {__qmgr: %s}}\n", strings.ToLower(name), name)
	}
	return b.String()
}

// onSite runs a test on virtual time, while the Client of QM1 is running.
func onSite(t *testing.T, file string, test func(*testing.T, *site, *Client)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		s := &site{t: t, path: filepath.Join(t.TempDir(), "members.yaml"), requests: map[string]int{}, hanging: map[string]bool{}}
		s.write(file)
		neighbours := &Neighbours{Rows: func() []sample.Row {
			s.mu.Lock()
			defer s.mu.Unlock()
			return s.rows
		}}
		second := func() time.Duration { return time.Second }
		c, err := New(Options{
			QMgr: "QM1", Peers: []config.Endpoint{{File: s.path, Scheme: "http"}}, PollInterval: second, MaxSampleAge: second,
			SharedQueues: func(string, string) []string { return []string{"PAY"} }, Neighbours: neighbours.Of,
			Transport: s, Logger: hclog.New(&hclog.LoggerOptions{Output: &s.log}),
		})
		if err != nil {
			t.Fatal(err)
		}
		ctx, stop := context.WithCancel(t.Context())
		var running sync.WaitGroup
		running.Go(func() { c.Run(ctx) })
		defer running.Wait()
		defer stop()
		test(t, s, c)
	})
}

func TestMembers_OnlyThoseWithASharedQueueAreAsked(t *testing.T) {
	t.Parallel()
	onSite(t, listing(firstQMgrs(1000)...), func(t *testing.T, s *site, c *Client) {
		step := func(what, want string, do func()) {
			t.Helper()
			s.asked()
			if do(); s.asked() != want {
				t.Errorf("%s: the requests did not go to exactly %q", what, want)
			}
		}
		wait := func() { time.Sleep(2 * time.Second) }
		step("before the first sample", "", func() { wait(); c.Pages(t.Context(), "/") })
		s.setRows(rowOn("ORDERS", "QM7", "UNLISTED", "QM1"), rowOn("PAY", "QM900"))
		step("polls", "QM7 QM900", wait)
		step("a lowering", "QM900", func() { _, _ = c.Look(t.Context(), "PAY") })
		step("a lowering of all queues", "QM7 QM900", func() { _, _ = c.Look(t.Context(), "") })
		step("a move to an instance that is not in a sample yet", "QM5 QM900", func() { c.Rooms(t.Context(), "PAY", []string{"QM5"}) })
		step("pages and views", "QM7 QM900", func() { c.Pages(t.Context(), "/"); c.Views(t.Context(), "PAY", "QM1") })
		s.setRows(rowOn("ORDERS"), sample.Row{Queue: "PAY"})
		wait()
		step("one instance is deleted, and the other is unknown in the sample", "QM900", wait)
		if got := c.States(); len(got) != 1 || got[0] != (State{Address: "http://qm900:1", QMgr: "QM900"}) {
			t.Errorf("states: %+v", got)
		}
	})
}

func TestMembers_TheLastGoodFileStaysInUse(t *testing.T) {
	t.Parallel()
	onSite(t, listing("QM1", "QM2"), func(t *testing.T, s *site, c *Client) {
		s.setRows(rowOn("PAY", "QM2", "QM3"))
		for _, step := range []struct{ file, asked, err string }{
			{listing("QM1", "QM2", "QM3"), "QM2 QM3", ""},
			{"", "QM2 QM3", "the file is empty"},
			{listing("QM2", "QM2"), "QM2 QM3", "QM2 is listed twice"},
			{listing("QM3"), "QM3", ""},
		} {
			s.write(step.file)
			time.Sleep(3 * filePollInterval)
			s.asked()
			time.Sleep(2 * time.Second)
			asked, errs := s.asked(), c.FileErrors()
			if asked != step.asked || (len(errs) == 0) != (step.err == "") || !strings.Contains(fmt.Sprint(errs), step.err) {
				t.Errorf("%q: asked %q, errors %v", step.file, asked, errs)
			}
		}
		s.write(listing("QM2"))
		time.Sleep(filePollInterval)
		s.write(listing("QM2", "QM3"))
		if text, err := c.PreviewReload(); err != nil || text != "2 members; added QM2" || len(c.Members()) != 1 {
			t.Errorf("preview: %q, %v, %d members in force", text, err, len(c.Members()))
		}
		text, err := c.Reload()
		if _, known := c.Latest("PAY", "QM3", "", time.Now()); err != nil || text != "2 members; added QM2" || !known {
			t.Errorf("after a half-written file: %q, %v, report of QM3: %v", text, err, known)
		}
	})
}

func TestMembers_TheLastGoodFileSurvivesARestart(t *testing.T) {
	t.Parallel()
	const good = "- targets: [a:1]\n  labels:\n    __qmgr: QM12\n- targets:\n  - b:1\n  labels: {__qmgr: QM3}\n"
	path := filepath.Join(t.TempDir(), "members.yaml")
	o := Options{QMgr: "QM1", Dir: t.TempDir(), Peers: []config.Endpoint{{File: path, Scheme: "http"}}, Logger: hclog.NewNullLogger()}
	for _, step := range []struct{ file, err string }{
		{good, ""},
		{"", "members.yaml:1:1: the file is empty"},
		{good[:strings.Index(good, "2\n")], "members.yaml:3:1: the file is cut off"},
		{good[:strings.Index(good, "  - b")], "members.yaml:4:1: the file is cut off"},
		{"missing", "members.yaml:1:1: cannot read the file: no such file or directory; restore the file"},
		{strings.TrimSuffix(good, "\n"), ""},
		{good[:strings.Index(good, "- targets:\n")], ""},
	} {
		err := os.WriteFile(path, []byte(step.file), 0o600)
		if step.file == "missing" {
			err = os.Remove(path)
		}
		if err != nil {
			t.Fatal(err)
		}
		c, err := New(o)
		if err != nil {
			t.Fatalf("%q: %v", step.file, err)
		}
		errs := c.FileErrors()
		if (len(errs) == 0) != (step.err == "") || !strings.Contains(fmt.Sprint(errs), step.err) || c.Members()[0].QMgr != "QM12" || c.SaveFiles() != nil {
			t.Errorf("%q: errors %v, members %v", step.file, errs, c.Members())
		}
		if err := CheckFiles(o.Peers, t.TempDir()); step.file == "" && err == nil {
			t.Error("a first start accepts an empty file")
		}
	}
}

func TestMembers_DaemonWithWrongNameIsNotAWitness(t *testing.T) {
	t.Parallel()
	onSite(t, `[{targets: ["qm3:1"], labels: {__qmgr: QM2}}]`, func(t *testing.T, s *site, c *Client) {
		s.setRows(rowOn("PAY", "QM2", "QM3"))
		time.Sleep(2 * time.Second)
		const cause = "http://qm3:1 answers as the daemon of QM3, but the members file lists it for QM2"
		if got := c.States(); len(got) != 1 || !got[0].WrongName || got[0].Err != cause {
			t.Errorf("states: %+v", got)
		}
		if look, err := c.Look(t.Context(), "PAY"); err != nil || len(look.Instances) > 0 || !slices.Equal(look.Absent, []string{cause}) {
			t.Errorf("look: %+v, %v", look, err)
		}
		if rooms := c.liveReports(t.Context(), "PAY", []string{"QM2", "QM3"}, withDepths); len(rooms) > 0 {
			t.Errorf("reports: %+v", rooms)
		}
	})
}

func TestMembers_RequestsToHangingMembersAreLimitedAndDelayNoOthers(t *testing.T) {
	t.Parallel()
	all := firstQMgrs(200)
	onSite(t, listing(all...), func(t *testing.T, s *site, c *Client) {
		for _, name := range all[:199] {
			s.hanging[name] = true
		}
		s.setRows(rowOn("PAY", all...))
		time.Sleep(20 * time.Second)
		for range 10 {
			time.Sleep(time.Second)
			if _, ok := c.Latest("PAY", "QM200", "", time.Now()); !ok {
				t.Fatal("the report of the member that answers is out of date")
			}
		}
		begin := time.Now()
		if look, _ := c.Look(t.Context(), "PAY"); len(look.Instances) != 1 || time.Since(begin) > requestTimeout {
			t.Errorf("Look took %s and found %+v", time.Since(begin), look.Instances)
		}
		synctest.Wait()
		if s.mostOpen > 2*maxPolls+maxQueries {
			t.Errorf("%d requests at a time", s.mostOpen)
		}
		if n := strings.Count(s.log.String(), "http://qm2:1: timeout: no complete answer within 2s"); n != 1 {
			t.Errorf("the outage of QM2 was logged %d times", n)
		}
	})
}

func TestErrorsNameTheCause(t *testing.T) {
	t.Parallel()
	answer := func(code int, body string) string {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(code)
			_, _ = io.WriteString(w, body)
		}))
		t.Cleanup(server.Close)
		return server.URL
	}
	secure := httptest.NewUnstartedServer(http.NotFoundHandler())
	secure.Config.ErrorLog = hclog.NewNullLogger().StandardLogger(nil)
	secure.StartTLS()
	t.Cleanup(secure.Close)
	for address, want := range map[string]string{
		answer(200, "\n<!DOCTYPE html><title>Login</title>"): "the answer is a web page",
		answer(502, "<html>Bad gateway"):                     "502 Bad Gateway: the answer is a web page",
		answer(302, ""):                                      "a redirect",
		answer(404, ""):                                      "404 Not Found: this is not a daemon",
		answer(401, ""):                                      "the login is refused",
		answer(200, `{"status":"ok"}`):                       "this is not an answer of a daemon",
		answer(200, "OK"):                                    "this is not an answer of a daemon",
		strings.Replace(secure.URL, "https", "http", 1):      "this port needs TLS",
		strings.Replace(answer(200, ""), "http", "https", 1): "this port has no TLS",
	} {
		err := peersAt(t, config.NewEndpoint(address)).Refresh(t.Context())[0].Err
		if err == nil || !strings.HasPrefix(err.Error(), address+": ") || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want the address and %q", err, want)
		}
	}
}

func TestMembers_DrainWithoutSharedQueue_IsFollowedToItsEnd(t *testing.T) {
	t.Parallel()
	onSite(t, listing("QM1", "QM2"), func(t *testing.T, s *site, c *Client) {
		after := func(wait time.Duration, want string) {
			t.Helper()
			time.Sleep(wait)
			if got := c.PlannedStops(); strings.Join(got, " ") != want || len(c.States()) != len(got) {
				t.Errorf("planned stops %q, want %q; states %+v", got, want, c.States())
			}
		}
		c.LearnDrain(t.Context(), "QM2") // a dry run
		after(0, "")
		s.drained.Store(true)
		c.LearnDrain(t.Context(), "QM2")
		after(time.Minute, "QM2")
		s.drained.Store(false)
		after(time.Minute, "")

		s.drained.Store(true)
		c.LearnDrain(t.Context(), "QM2")
		s.mu.Lock()
		s.hanging["QM2"] = true
		s.mu.Unlock()
		after(59*time.Minute, "QM2")
		after(2*time.Minute, "")
	})
}
