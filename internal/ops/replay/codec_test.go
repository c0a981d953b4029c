package replay

import (
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"pgregory.net/rapid"

	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/internal/e2e/testseed"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

func queueRow(name string, depth, age int) sample.Row {
	return sample.Row{Queue: name, Base: name, Type: "QLOCAL", Clusters: []string{"C1"}, Env: sample.Attributes{
		QUEUE: name, QMGR: "QM1", CLUSTER: "C1", TYPE: "QLOCAL", CURDEPTH: depth, LGETAGE: age, MAXDEPTH: 5000, PUT: "ENABLED", GET: "ENABLED",
	}}
}

// drawRecord generates a random sample. Queues appear, disappear and change, and so do channels, hosts and processes.
func drawRecord(t *rapid.T, at time.Time) *Record {
	obs := &sample.Observation{QMgr: "QM1", QMID: "QM1_1", At: at, Complete: true, Started: time.Unix(5, 0)}
	if rapid.Bool().Draw(t, "drained") {
		obs.Planned.Drained, obs.Planned.Stopped, obs.Planned.Peers = true, true, []string{"QM3"}
	}
	if rapid.IntRange(0, 9).Draw(t, "fails") == 0 {
		obs.Err = errors.New("no answer")
		obs.Others = []sample.Row{
			sample.NewRow(sample.GroupProcess, "app", map[string]any{"PROCESS": "app", "COUNT": 2}),
			{Queue: "QMGR(QM1)", Env: sample.QMgrAttributes{QMGR: "QM1", STATUS: "DOWN"}, Missing: []string{"CONNS"}},
		}
	}
	for i := range 6 {
		if obs.Err != nil || rapid.IntRange(0, 4).Draw(t, "gone") == 0 {
			continue
		}
		row := queueRow(fmt.Sprint("Q", i), rapid.IntRange(0, 3).Draw(t, "depth"), rapid.IntRange(0, 3).Draw(t, "age"))
		if rapid.Bool().Draw(t, "reader") {
			row.Readers = []sample.Reader{{ApplTag: rapid.StringN(1, 9, 28).Draw(t, "tag"), User: "app1"}}
		}
		switch rapid.IntRange(0, 7).Draw(t, "detail") {
		case 0:
			row.OnDemand, row.BelowTriggerDepth = true, rapid.Bool().Draw(t, "below")
			row.TriggerFault = rapid.SampledFrom([]string{"", "it has no INITQ"}).Draw(t, "fault")
		case 1:
			row.BaseGetDisabled = true
		case 2:
			row.Moved = at.UnixMilli()
		case 3:
			env := row.Env.(sample.Attributes)
			env.LastGet = int(at.UnixMilli())
			row.Env = env
		}
		if rapid.Bool().Draw(t, "reused") {
			row.ReadAt, row.ReadEvery = at.Truncate(time.Minute).UnixMilli(), time.Minute
		}
		if i < 3 { // the last one has more instances than there are columns
			row.Instances = make([]sample.Instance, 1+i*peerColumns/2)
			peer := &row.Instances[len(row.Instances)-1].Peer
			n := rapid.IntRange(0, 17).Draw(t, "report")
			peer.CurDepth, peer.Growing, peer.Unsteady, peer.Known = n/4*300, n&1 != 0, n&2 != 0, n < 16
			peer.State = rapid.SampledFrom([]sample.ServiceState{"", sample.StateBusy, sample.StateKeepsUp, "of a later release"}).Draw(t, "state")
			peer.Polls = n%3 == 0
			peer.MayBeLost = n == 17
		}
		obs.Rows = append(obs.Rows, row)
	}
	if obs.Err == nil {
		obs.Others = []sample.Row{
			{Queue: "CHANNEL(TO.QM2)", Env: sample.ChannelAttributes{CHANNEL: "TO.QM2", MSGS: rapid.IntRange(0, 9).Draw(t, "msgs")}},
			sample.NewRow(sample.GroupHost, "h", map[string]any{"HOST": "h", "QMGR": "QM1", "CPU": rapid.IntRange(0, 2).Draw(t, "cpu")}),
		}
	}
	if n := rapid.IntRange(-2, 2).Draw(t, "processes"); n > -2 {
		obs.Around = &sample.Surroundings{Host: &sample.Host{CPU: 1.5}, Probes: map[string]sample.ProbeResult{"p": {OK: true}}}
		if n >= 0 {
			obs.Around.Matched = map[string]int{"orders": n}
		}
	}
	key := rule.Key{Situation: "S", QMgr: "QM1", Queue: "Q1"}
	return &Record{Open: []rule.Key{key}, Sampled: situations.Sampled{
		Observation: obs, Kind: situations.ExtraSample, Now: at.Add(time.Millisecond), Due: at, Anchor: time.Unix(7, 0), Every: time.Minute,
		Decisions: []situations.Decision{{Key: key, Edge: rule.EdgeOpen, Actions: []string{"put DISABLED"}}},
	}}
}

// plain is a Row under another type, so that cmp does not apply the transformer again.
type plain sample.Row

// plainRow dereferences Env, which is a pointer in a decoded row.
func plainRow(row sample.Row) plain {
	if a, ok := row.Env.(*sample.Attributes); ok {
		row.Env = *a
	}
	return plain(row)
}

// cmpOptions lets cmp compare records. Rows of hosts need a comparer, because their tables hold functions.
var cmpOptions = cmp.Options{
	cmpopts.EquateEmpty(),
	cmp.Comparer(func(a, b error) bool { return (a == nil) == (b == nil) && (a == nil || a.Error() == b.Error()) }),
	cmp.Transformer("Env", plainRow),
	// cmp is slow on a row's many fields, so identical rows are skipped.
	cmp.FilterValues(func(a, b sample.Row) bool { return reflect.DeepEqual(plainRow(a), plainRow(b)) }, cmp.Ignore()),
	cmp.Comparer(func(a, b sample.Values) bool {
		none := sample.Row{}
		return cmp.Equal(a.Map(&none), b.Map(&none))
	}),
}

// Decoding returns the encoded record, whatever changed between two samples.
func TestCodec_RoundTrip(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	testseed.Check(t, func(t *rapid.T) {
		e := NewEncoder()
		d := testDecoder(t)
		var last, written []sample.Row
		at := time.Unix(1_700_000_000, 0)
		for range rapid.IntRange(1, 12).Draw(t, "samples") {
			at = at.Add(time.Duration(rapid.Int64Range(0, 5e9).Draw(t, "later")))
			want := drawRecord(t, at)
			if obs := want.Observation; obs.Err == nil {
				if written != nil && rapid.Bool().Draw(t, "the same list") {
					obs.Rows = written
				}
				written = obs.Rows
			}
			data, err := e.Append(nil, want)
			if err != nil {
				t.Fatal(err)
			}
			got, err := d.Decode(data)
			if err != nil {
				t.Fatal(err)
			}
			if want.Observation.Err == nil { // each successful sample is compared with the previous successful one
				checkFresh(t, last, got)
				got.Fresh, got.Changed, last = nil, nil, slices.Clone(got.Observation.Rows)
				for i := range last {
					last[i].Env = *last[i].Env.(*sample.Attributes) // copied, because decoding the next sample modifies it
					last[i].Instances = slices.Clone(last[i].Instances)
				}
			}
			if diff := cmp.Diff(want, got, cmpOptions); diff != "" {
				t.Fatal(diff)
			}
		}
	})
}

func TestCodec_StoresMatchesInsteadOfProcesses(t *testing.T) {
	t.Parallel()
	around := &sample.Surroundings{Processes: []sample.Process{{Name: "java", Command: "java -jar pay.jar --password TOKEN", Script: "TOKEN"}}}
	around.CountProcesses([]string{"*pay.jar*", "gone"})
	data, err := NewEncoder().Append(nil, &Record{Sampled: situations.Sampled{Observation: &sample.Observation{Around: around}}})
	if err != nil || strings.Contains(string(data), "TOKEN") {
		t.Fatalf("%q, %v", data, err)
	}
	got, err := testDecoder(t).Decode(data)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(&sample.Surroundings{Matched: map[string]int{"*pay.jar*": 1, "gone": 0}}, got.Observation.Around); diff != "" {
		t.Error(diff)
	}
}

// Release 0.11.0 wrote the list of processes when it had changed.
func TestCodec_ReadsTheProcessesOfEarlierReleases(t *testing.T) {
	t.Parallel()
	d := testDecoder(t)
	for _, text := range []string{`{"around":true,"processes":{"known":true,"list":[{"n":"payd","c":"payd -v"}]}}`, `{"around":true}`} {
		got, err := d.Decode(append([]byte{byte(len(text))}, text+noChanges...))
		if err != nil || !slices.Equal(got.Observation.Around.Processes, []sample.Process{{Name: "payd", Command: "payd -v"}}) {
			t.Errorf("%s: %+v, %v", text, got, err)
		}
	}
}

func TestComparison_EarlierRecordOfAProgramIsTheSame(t *testing.T) {
	t.Parallel()
	earlier := &Record{Sampled: situations.Sampled{
		Observation: &sample.Observation{},
		Decisions:   []situations.Decision{{Actions: []string{"exec /bin/page -u TOKEN http://h/***"}}, {Actions: []string{"exec /bin/gone TOKEN ${QUEUE}"}}},
	}}
	events := new(Comparison).Step(earlier, []situations.Decision{{Actions: []string{"exec /bin/page ${QUEUE}"}}})
	if len(events) != 2 || events[0].Change != Same || !slices.Equal(events[1].Actions, []string{"exec /bin/gone ${QUEUE}"}) {
		t.Errorf("%+v", events)
	}
}

// checkFresh fails if a row has changed but is not marked in Fresh or Changed.
func checkFresh(t *rapid.T, last []sample.Row, r *Record) {
	for i, row := range r.Observation.Rows {
		old := slices.IndexFunc(last, func(o sample.Row) bool { return o.Queue == row.Queue })
		if !r.Fresh[i] && (old < 0 || !cmp.Equal(last[old], row, cmpOptions)) {
			t.Fatalf("%s changed", row.Queue)
		}
		if !r.Changed[i] && (old < 0 || !cmp.Equal(last[old], row, cmpOptions, cmpopts.IgnoreFields(sample.Attributes{}, "LGETAGE"))) {
			t.Fatalf("more than the age of %s changed", row.Queue)
		}
	}
}

func testDecoder(t interface{ Fatal(...any) }) *Decoder {
	line, err := headOf("QM1")
	if err != nil {
		t.Fatal(err)
	}
	h, err := parseHead(line)
	if err != nil {
		t.Fatal(err)
	}
	return newDecoder(h)
}

// A row costs a few bytes if one number changed, and nothing if only time passed.
func TestCodec_OnlyChangesAreWritten(t *testing.T) {
	t.Parallel()
	sizes := []int{}
	e := NewEncoder()
	at := time.Unix(1_700_000_000, 0)
	for step := range 4 {
		obs := &sample.Observation{At: at.Add(time.Duration(step) * time.Second)}
		for i := range 1000 {
			depth, elsewhere := 5, 5
			if step >= 2 && i%20 == 0 {
				depth = 6
			} else if step >= 2 && i%10 == 0 {
				elsewhere = 6
			}
			row := queueRow(fmt.Sprintf("Q%04d", i), depth, 100+step)
			row.Instances = []sample.Instance{{Local: true}, {QMgr: "QM2", Peer: sample.PeerReport{Known: true, CurDepth: elsewhere}}}
			if row.Instances[1].Peer.State = sample.StateKeepsUp; step == 3 && i%10 == 5 {
				row.Instances[1].Peer.State = sample.StateBusy
			}
			obs.Rows = append(obs.Rows, row)
		}
		data, err := e.Append(nil, &Record{Sampled: situations.Sampled{Observation: obs}})
		if err != nil {
			t.Fatal(err)
		}
		sizes = append(sizes, len(data))
	}
	if sizes[0] < 100_000 || sizes[1] > 100 || sizes[2] > sizes[1]+100*5 {
		t.Errorf("records have %v bytes, want all rows, none, and 5 bytes for each of 100 rows", sizes)
	}
	if sizes[3] > sizes[1]+100*12 {
		t.Errorf("100 changed states of peers take %d bytes, want 12 for each; a whole row has %d", sizes[3], sizes[0]/1000)
	}
}

// A file from another release may lack some columns and have unknown ones.
func TestCodec_OtherColumns(t *testing.T) {
	t.Parallel()
	line, err := headOf("QM1")
	if err != nil {
		t.Fatal(err)
	}
	text := strings.Replace(string(line), `"CURDEPTH"`, `"OLDNAME"`, 1)
	h, err := parseHead([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	d := newDecoder(h)
	e := NewEncoder()
	for depth := range 2 {
		obs := &sample.Observation{At: time.Unix(1, 0), Rows: []sample.Row{queueRow("Q", depth, 0)}}
		data, err := e.Append(nil, &Record{Sampled: situations.Sampled{Observation: obs}})
		if err != nil {
			t.Fatal(err)
		}
		r, err := d.Decode(data)
		if err != nil {
			t.Fatal(err)
		}
		if row := r.Observation.Rows[0]; !cmp.Equal(row.Missing, []string{"CURDEPTH"}) || row.Env.(*sample.Attributes).CURDEPTH != 0 {
			t.Errorf("missing %v, %+v", row.Missing, row.Env)
		}
	}
}

// Decode returns a sample or an error for any input, and the sample can be encoded again.
func FuzzDecode(f *testing.F) {
	e := NewEncoder()
	for i := range 3 {
		obs := &sample.Observation{At: time.Unix(int64(i), 0), Rows: []sample.Row{queueRow("A", i, 1), queueRow("B", 1, 1)}[i/2:]}
		data, err := e.Append(nil, &Record{Sampled: situations.Sampled{Observation: obs}})
		if err != nil {
			f.Fatal(err)
		}
		f.Add(data)
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		d := testDecoder(t)
		for range 2 {
			r, err := d.Decode(data)
			if err != nil {
				return
			}
			if _, err := NewEncoder().Append(nil, r); err != nil {
				t.Errorf("a decoded record cannot be encoded: %v", err)
			}
		}
	})
}

// A woken sample has its own rows. The next sample is compared with the one before it.
func TestCodec_WokenSample(t *testing.T) {
	t.Parallel()
	e, d, at := NewEncoder(), testDecoder(t), time.Unix(1_700_000_000, 0)
	deserted, doubted := queueRow("B", 6, 103), queueRow("B", 5, 110)
	deserted.Pulse.Deserted, doubted.Evidence.HandlesRead = true, true
	for _, want := range []situations.Sampled{
		{Observation: &sample.Observation{At: at, Rows: []sample.Row{queueRow("A", 5, 100), queueRow("B", 5, 100)}}},
		{Observation: &sample.Observation{At: at.Add(3 * time.Second), Woken: true, Rows: []sample.Row{deserted}}, Kind: situations.WokenSample},
		{Observation: &sample.Observation{At: at.Add(10 * time.Second), Rows: []sample.Row{queueRow("A", 5, 110), doubted}}},
	} {
		data, err := e.Append(nil, &Record{Sampled: want})
		if err != nil {
			t.Fatal(err)
		}
		got, err := d.Decode(data)
		if err != nil {
			t.Fatal(err)
		}
		wantRows, _ := json.Marshal(want.Observation.Rows)
		gotRows, _ := json.Marshal(got.Observation.Rows)
		if string(gotRows) != string(wantRows) || got.Observation.Woken != want.Observation.Woken {
			t.Errorf("at %v:\n%s, want\n%s", want.Observation.At, gotRows, wantRows)
		}
	}
}
