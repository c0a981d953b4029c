package replay

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// Version is the version of the format that this release writes and reads.
const Version = 1

const (
	magic   = "situationd samples "
	maxHead = 64 << 10 // maximum length of the first line
)

// noChanges ends the record of a woken sample. Earlier releases read it as two lists of unchanged rows.
const noChanges = "\x00\x00"

// Errors in the first line of a file.
var (
	errForeign = errors.New("not a sample log of situationd")
	errVersion = errors.New("unsupported format version")
)

// head is the JSON in the first line of a file, after magic and version.
type head struct {
	QMgr    string             `json:"qmgr"`
	Columns map[string]columns `json:"columns"`
}

func headOf(qmgr string) ([]byte, error) {
	h := head{QMgr: qmgr, Columns: map[string]columns{}}
	for kind, c := range newEditor().names {
		h.Columns[kindNames[kind]] = c
	}
	h.Columns[kindNames[kindQueue]] = withPeerColumns(h.Columns[kindNames[kindQueue]])
	text, err := json.Marshal(h)
	if err != nil {
		return nil, fmt.Errorf("write the header of a sample log: %w", err)
	}
	return fmt.Appendf(nil, "%s%d %s\n", magic, Version, text), nil
}

func parseHead(line []byte) (*head, error) {
	rest, ok := strings.CutPrefix(string(line), magic)
	version, text, whole := strings.Cut(rest, " ")
	switch {
	case !ok || !whole:
		return nil, errForeign
	case version != fmt.Sprint(Version):
		return nil, fmt.Errorf("%w: %.20q; this release reads version %d", errVersion, version, Version)
	}
	h := &head{}
	if err := json.Unmarshal([]byte(text), h); err != nil || h.QMgr == "" {
		return nil, errForeign
	}
	for name, c := range h.Columns {
		if len(c.Numbers) > 63 {
			return nil, fmt.Errorf("%w: too many columns of a %.20q", errForeign, name)
		}
	}
	return h, nil
}

// meta holds everything in a record except its rows. Times are in nanoseconds, 0 for none.
type meta struct {
	At         int64                         `json:"at"`
	Now        int64                         `json:"now"`
	Due        int64                         `json:"due,omitempty"`
	Anchor     int64                         `json:"anchor"`
	Every      int64                         `json:"every"`
	Kind       situations.SampleKind         `json:"kind,omitempty"`
	Err        string                        `json:"err,omitempty"`
	QMID       string                        `json:"qmid,omitempty"`
	Started    int64                         `json:"started,omitempty"`
	Connected  int64                         `json:"connected,omitempty"`
	Complete   bool                          `json:"complete,omitempty"`
	Repository bool                          `json:"repository,omitempty"`
	Around     bool                          `json:"around,omitempty"`
	Host       *sample.Host                  `json:"host,omitempty"`
	Probes     map[string]sample.ProbeResult `json:"probes,omitempty"`
	Matched    map[string]int                `json:"matched,omitempty"`
	// Processes is only read. Releases up to 0.11.0 wrote it when the list had changed.
	Processes *processes              `json:"processes,omitempty"`
	Decisions []situations.Decision   `json:"decisions,omitempty"`
	Open      []rule.Key              `json:"open,omitempty"`
	Memory    []situations.ItemRecord `json:"memory,omitempty"`
	// Woken has the few rows of a woken sample. They are no part of the delta encoding.
	Woken []sample.Row `json:"woken,omitempty"`
	// Down has the rows of a failed sample. They are no part of the delta encoding either.
	Down []sample.Row `json:"down,omitempty"`
	// Readings apply after the changes of the rows.
	Readings     []reading `json:"readings,omitempty"`
	StillReading bool      `json:"still_reading,omitempty"`
	// These are the fields of Observation.Planned.
	Drained      bool     `json:"drained,omitempty"`
	Stopped      bool     `json:"stopped,omitempty"`
	DrainedPeers []string `json:"drained_peers,omitempty"`
}

// process holds the fields of a process that formulas use.
type process struct {
	Name    string `json:"n"`
	Command string `json:"c"`
	Script  string `json:"s,omitempty"`
	Title   string `json:"t,omitempty"`
}

// processes lists the processes of a host. Known is false if they were not sampled.
type processes struct {
	Known bool      `json:"known"`
	List  []process `json:"list,omitempty"`
}

// Record is a sample. The first record of a file also lists the items that were open before it.
type Record struct {
	situations.Sampled
	Open []rule.Key
	// Changed is set by the Decoder. It reports for each row whether anything but its ages differs from the
	// last good sample.
	Changed []bool
}

// memory is the state against which records are delta-encoded. Encoder and Decoder update it identically.
type memory struct {
	begun time.Time
	aged  int // seconds since begun, at the last good sample
}

// age returns the whole seconds since the last good sample. It rounds to the nearest second, so that jitter
// does not change the result for samples that are whole seconds apart.
func (m *memory) age(at time.Time) int {
	if m.begun.IsZero() {
		m.begun = at
	}
	before := m.aged
	m.aged = max(before, int((at.Sub(m.begun)+time.Second/2)/time.Second))
	return m.aged - before
}

// Encoder encodes the records of one file.
type Encoder struct {
	memory
	lists     [2][]sample.Row // of the last good sample
	aging     [2]bool         // a row of the list may have a growing age
	was, next *editor
	loads     loadChanges
	readings  []reading // of the record that is being encoded
	changes   []byte    // its rows
}

// NewEncoder returns an Encoder for a new file.
func NewEncoder() *Encoder { return &Encoder{was: newEditor(), next: newEditor()} }

// Append adds a record to dst.
func (e *Encoder) Append(dst []byte, r *Record) ([]byte, error) {
	obs := r.Observation
	m := meta{
		At: nanos(obs.At), Now: nanos(r.Now), Due: nanos(r.Due), Anchor: nanos(r.Anchor), Every: int64(r.Every), Kind: r.Kind,
		QMID: obs.QMID, Started: nanos(obs.Started), Connected: nanos(obs.Connected),
		Complete: obs.Complete, StillReading: obs.StillReading, Repository: obs.Repository, Decisions: r.Decisions, Open: r.Open,
		Drained: obs.Planned.Drained, Stopped: obs.Planned.Stopped, DrainedPeers: obs.Planned.Peers,
	}
	if obs.Err != nil {
		m.Err = cmp.Or(obs.Err.Error(), "unknown")
		m.Down = obs.Others
	}
	if r.Memory != nil {
		m.Memory = r.Memory()
	}
	if obs.Woken {
		m.Woken = obs.Rows
	}
	if a := obs.Around; a != nil {
		m.Around, m.Host, m.Matched, m.Probes = true, a.Host, a.Matched, a.Probes
	}
	if err := e.encodeRows(obs); err != nil {
		return nil, err
	}
	m.Readings = e.readings
	text, err := json.Marshal(&m)
	if err != nil {
		return nil, fmt.Errorf("record a sample: %w", err)
	}
	dst = append(binary.AppendUvarint(dst, uint64(len(text))), text...)
	return append(dst, e.changes...), nil
}

// encodeRows sets the changes and the readings of a sample.
func (e *Encoder) encodeRows(obs *sample.Observation) (err error) {
	e.changes, e.readings = e.changes[:0], nil
	if obs.Err != nil {
		return nil // the next sample is compared with the last good one
	}
	if obs.Woken {
		e.changes = append(e.changes, noChanges...)
		return nil
	}
	seconds := e.age(instant(nanos(obs.At))) // use the time as the Decoder will see it
	for i, now := range [][]sample.Row{obs.Rows, obs.Others} {
		if e.changes, err = e.rows(e.changes, i, now, seconds); err != nil {
			return err
		}
		e.lists[i] = now
	}
	return nil
}

func nanos(t time.Time) int64 {
	if t.IsZero() {
		return 0
	}
	return t.UnixNano()
}

func instant(n int64) time.Time {
	if n == 0 {
		return time.Time{}
	}
	return time.Unix(0, n)
}

// Decoder reads the records of one file, in their order.
type Decoder struct {
	memory
	processes processes
	qmgr      string
	lists     [2]rowList
	editor    *editor
	layouts   [kindCount]layout
}

func newDecoder(h *head) *Decoder {
	d := &Decoder{qmgr: h.QMgr, editor: newEditor()}
	for kind, name := range kindNames {
		d.layouts[kind] = layoutOf(d.editor.names[kind], h.Columns[name])
	}
	return d
}

// Decode decodes one record. Its rows are valid only until the next call, which changes them in place.
func (d *Decoder) Decode(data []byte) (*Record, error) {
	r := &reader{data: data}
	m := meta{}
	if text := r.bytes(); r.err == nil {
		r.err = json.Unmarshal(text, &m)
	}
	if r.err != nil {
		return nil, fmt.Errorf("read a sample: %w", r.err)
	}
	obs := &sample.Observation{
		QMgr: d.qmgr, QMID: m.QMID, At: instant(m.At), Started: instant(m.Started), Connected: instant(m.Connected),
		Complete: m.Complete, StillReading: m.StillReading, Repository: m.Repository, Around: d.around(&m),
	}
	obs.Planned.Drained = m.Drained
	obs.Planned.Stopped = m.Stopped
	obs.Planned.Peers = m.DrainedPeers
	out := &Record{Open: m.Open, Sampled: situations.Sampled{
		Observation: obs, Kind: m.Kind, Now: instant(m.Now), Due: instant(m.Due), Anchor: instant(m.Anchor),
		Every: time.Duration(max(0, m.Every)), Decisions: m.Decisions,
	}}
	if records := m.Memory; len(records) > 0 {
		out.Memory = func() []situations.ItemRecord { return records }
	}
	switch {
	case m.Err != "":
		obs.Err = errors.New(m.Err)
		obs.Others = m.Down
	case m.Kind == situations.WokenSample:
		obs.Woken, obs.Rows = true, d.wokenRows(m.Woken)
		r.data = bytes.TrimPrefix(r.data, []byte(noChanges))
	default:
		seconds := d.age(obs.At)
		for i := range d.lists {
			d.lists[i].read(r, d, seconds)
		}
		d.applyReadings(r, m.Readings)
		obs.Rows = d.lists[0].rows
		obs.Others = d.lists[1].rows
		out.Fresh = d.lists[0].fresh
		out.Changed = d.lists[0].changed
	}
	if r.err == nil && len(r.data) > 0 {
		r.fail("there is extra data after its last row")
	}
	if r.err != nil {
		return nil, fmt.Errorf("read the sample of %s: %w", obs.At.Format(time.RFC3339), r.err)
	}
	return out, nil
}

// wokenRows gives the rows of a woken sample the form of all other decoded rows.
func (d *Decoder) wokenRows(rows []sample.Row) []sample.Row {
	for i := range rows {
		if attributes, ok := rows[i].Env.(sample.Attributes); ok {
			rows[i].Env = &attributes
			rows[i].Missing = append(rows[i].Missing, d.layouts[kindQueue].missing...)
		}
	}
	return rows
}

func (d *Decoder) around(m *meta) *sample.Surroundings {
	if !m.Around {
		return nil
	}
	if m.Processes != nil {
		d.processes = *m.Processes
	}
	out := &sample.Surroundings{Host: m.Host, Matched: m.Matched, Probes: m.Probes}
	if d.processes.Known {
		out.Processes = make([]sample.Process, len(d.processes.List))
		for i, p := range d.processes.List {
			out.Processes[i] = sample.Process{Name: p.Name, Command: p.Command, Script: p.Script, Title: p.Title}
		}
	}
	return out
}

// reader reads the fields of a record. After an error it returns zero values.
type reader struct {
	data []byte
	err  error
}

func (r *reader) fail(reason string) {
	if r.err == nil {
		r.err = errors.New(reason)
	}
}

func (r *reader) uvarint() uint64 {
	v, n := binary.Uvarint(r.data)
	return took(r, v, n)
}

func (r *reader) varint() int64 {
	v, n := binary.Varint(r.data)
	return took(r, v, n)
}

func took[T int64 | uint64](r *reader, v T, n int) T {
	if n <= 0 || r.err != nil {
		r.fail("a number is cut off")
		return 0
	}
	r.data = r.data[n:]
	return v
}

func (r *reader) bytes() []byte {
	n := r.uvarint()
	if r.err != nil || n > uint64(len(r.data)) {
		r.fail("a text is cut off")
		return nil
	}
	out := r.data[:n]
	r.data = r.data[n:]
	return out
}
