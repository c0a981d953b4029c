package replay

import (
	"bufio"
	"bytes"
	"compress/flate"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"golang.org/x/sys/unix"

	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/rule"
)

const (
	suffix      = ".samples"
	nameLayout  = "20060102T150405.000000000Z" // a file is named after its start time in UTC
	maxRecord   = 256 << 20
	maxKept     = 1 << 20          // the largest buffer that is reused for the next record
	queueSize   = 16               // capacity of the queue of samples
	maxFileTime = time.Hour        // the longest time that one file covers
	retryPause  = 30 * time.Second // the wait after a failed write
)

// Options of a Log.
type Options struct {
	Dir    string
	QMgr   string
	Keep   time.Duration
	Size   int64 // bytes of all files together
	Logger hclog.Logger
}

// Log writes the samples of one daemon. A slow disk never blocks the caller: samples that do not fit into the
// queue are dropped and counted. A nil Log discards all samples.
type Log struct {
	opt     Options
	queue   chan *situations.Sampled
	dropped atomic.Uint64
	written atomic.Uint64
	bytes   atomic.Int64
	open    map[rule.Key]bool

	// Only the goroutine of Run uses these fields:
	file    *file
	closed  []closedFile // oldest first
	failing time.Time    // time of the last failed write; zero once a write succeeds
	lost    uint64       // dropped samples that have already been logged
	limit   int64        // bytes of all files together
	free    func(dir string) int64
}

type closedFile struct {
	path  string
	size  int64
	ended time.Time
}

// NewLog prepares a log. Nothing is written before Run.
func NewLog(o Options) *Log {
	return &Log{opt: o, queue: make(chan *situations.Sampled, queueSize), open: map[rule.Key]bool{}, limit: o.Size, free: freeSpace}
}

// freeSpace returns the free bytes on the disk of a folder.
func freeSpace(dir string) int64 {
	var disk unix.Statfs_t
	if err := unix.Statfs(dir, &disk); err != nil {
		return math.MaxInt64 / 2 // the next write reports the error
	}
	return int64(disk.Bavail) * int64(disk.Bsize) //nolint:unconvert // the types differ by platform
}

// Opened records the items that are open before the first sample. Call it before Run.
func (l *Log) Opened(keys []rule.Key) {
	if l == nil {
		return
	}
	for _, k := range keys {
		l.open[k] = true
	}
}

// Add records a sample. It never blocks.
func (l *Log) Add(s *situations.Sampled) {
	if l == nil {
		return
	}
	select {
	case l.queue <- s:
	default:
		l.dropped.Add(1)
	}
}

// Stats returns the numbers of samples written and dropped since the start, and the size of all files.
func (l *Log) Stats() (written, dropped uint64, bytes int64) {
	if l == nil {
		return 0, 0, 0
	}
	return l.written.Load(), l.dropped.Load(), l.bytes.Load()
}

// Run writes samples until ended is closed, and then drains the queue.
func (l *Log) Run(ended <-chan struct{}) {
	if l == nil {
		return
	}
	defer l.finish()
	l.closed = l.find()
	for {
		select {
		case s := <-l.queue:
			l.take(s)
		case <-ended:
			for len(l.queue) > 0 {
				l.take(<-l.queue)
			}
			return
		}
	}
}

// find lists the files of earlier runs.
func (l *Log) find() []closedFile {
	names, err := list(l.opt.Dir)
	if err != nil {
		return nil // the folder does not exist yet, or the first write reports the error
	}
	var out []closedFile
	for _, path := range names {
		if info, err := os.Stat(path); err == nil {
			out = append(out, closedFile{path, info.Size(), info.ModTime()})
		}
	}
	return out
}

func (l *Log) take(s *situations.Sampled) {
	if dropped := l.dropped.Load(); dropped > l.lost && l.failing.IsZero() {
		l.opt.Logger.Warn("samples are missing in the sample log: the disk is too slow", "dropped", dropped)
		l.lost = dropped
	}
	mayRetry := time.Since(l.failing) >= retryPause && s.Kind != situations.WokenSample
	if !l.failing.IsZero() && !mayRetry {
		l.dropped.Add(1)
		l.note(s.Decisions)
		return
	}
	err := l.write(s)
	l.note(s.Decisions)
	if err == nil {
		l.written.Add(1)
		if !l.failing.IsZero() {
			l.opt.Logger.Info("the sample log can be written again", "folder", l.opt.Dir)
			l.failing, l.lost = time.Time{}, l.dropped.Load()
		}
		return
	}
	l.dropped.Add(1)
	if l.failing.IsZero() {
		l.opt.Logger.Error("cannot write the sample log; replay will miss these samples", "folder", l.opt.Dir, "error", err)
	}
	l.failing = time.Now()
	l.finish()
}

// note tracks the open items, for the first record of the next file.
func (l *Log) note(decisions []situations.Decision) {
	for i := range decisions {
		if d := &decisions[i]; d.Edge == rule.EdgeOpen {
			l.open[d.Key] = true
		} else if d.Edge == rule.EdgeClear {
			delete(l.open, d.Key)
		}
	}
}

func (l *Log) write(s *situations.Sampled) (err error) {
	r := &Record{Sampled: *s}
	r.Memory = nil // only the first record of a file has it
	// A replay cannot begin with a woken sample, so the next file does not either.
	if l.file != nil && l.isFileFull() && s.Kind != situations.WokenSample {
		l.finish()
	}
	if l.file == nil {
		if l.file, err = create(&l.opt); err != nil {
			return err
		}
		r.Memory = s.Memory
		for k := range l.open {
			r.Open = append(r.Open, k)
		}
	}
	if err := l.file.add(r); err != nil {
		return err
	}
	l.trim()
	return nil
}

func (l *Log) isFileFull() bool {
	return time.Since(l.file.begun) >= min(maxFileTime, l.opt.Keep/4) || l.file.size.n >= l.limit/8
}

// trim removes the oldest files that exceed the size or age limit. The daemon's state is on the same disk, so
// the log takes at most a quarter of the space that other files leave free.
func (l *Log) trim() {
	total := l.file.size.n
	for _, f := range l.closed {
		total += f.size
	}
	l.limit = min(l.opt.Size, total/4+l.free(l.opt.Dir)/4)
	for len(l.closed) > 0 && (total > l.limit || time.Since(l.closed[0].ended) > l.opt.Keep) {
		oldest := l.closed[0]
		if err := os.Remove(oldest.path); err != nil && !errors.Is(err, fs.ErrNotExist) {
			l.opt.Logger.Warn("cannot remove an old file of the sample log", "error", err)
		}
		total, l.closed = total-oldest.size, l.closed[1:]
	}
	l.bytes.Store(total)
}

// finish closes the current file.
func (l *Log) finish() {
	if l.file == nil {
		return
	}
	if err := l.file.close(); err != nil {
		l.opt.Logger.Debug("cannot close a file of the sample log", "error", err)
	}
	l.closed = append(l.closed, closedFile{l.file.path, l.file.size.n, time.Now()})
	l.file = nil
}

// file is the file that is being written.
type file struct {
	path    string
	begun   time.Time
	disk    *os.File
	size    *counter
	packed  *flate.Writer
	encoder *Encoder
	buffer  []byte
}

// counter counts the bytes written to the disk.
type counter struct {
	io.Writer
	n int64
}

// Write writes p and counts the bytes.
func (c *counter) Write(p []byte) (int, error) {
	n, err := c.Writer.Write(p)
	c.n += int64(n)
	return n, err
}

func create(o *Options) (*file, error) {
	if err := os.MkdirAll(o.Dir, 0o750); err != nil {
		return nil, err
	}
	first, err := headOf(o.QMgr)
	if err != nil {
		return nil, err
	}
	f := &file{begun: time.Now(), encoder: NewEncoder()}
	f.path = filepath.Join(o.Dir, f.begun.UTC().Format(nameLayout)+suffix)
	if f.disk, err = os.OpenFile(f.path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o640); err != nil {
		return nil, err
	}
	f.size = &counter{Writer: f.disk}
	_, err = f.size.Write(first)
	if err == nil {
		f.packed, err = flate.NewWriter(f.size, flate.DefaultCompression)
	}
	if err != nil {
		return nil, errors.Join(err, f.disk.Close())
	}
	return f, nil
}

// add writes one record and flushes it, so that readers of the file see the whole record.
func (f *file) add(r *Record) error {
	data, err := f.encoder.Append(f.buffer[:0], r)
	if err != nil {
		return err
	}
	f.buffer = data
	if len(data) > maxKept {
		f.buffer = nil // the first record of a file is far longer than the others
	}
	if len(data) > maxRecord {
		return fmt.Errorf("a sample has %d MiB, more than %d", len(data)>>20, maxRecord>>20)
	}
	frame := binary.AppendUvarint(nil, uint64(len(data)))
	frame = binary.LittleEndian.AppendUint32(frame, crc32.ChecksumIEEE(data))
	if _, err := f.packed.Write(frame); err != nil {
		return err
	}
	if _, err := f.packed.Write(data); err != nil {
		return err
	}
	return f.packed.Flush()
}

func (f *file) close() error { return errors.Join(f.packed.Close(), f.disk.Close()) }

// list returns the files of a log, oldest first.
func list(dir string) ([]string, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	var out []string
	for _, e := range entries {
		if e.Type().IsRegular() && strings.HasSuffix(e.Name(), suffix) {
			out = append(out, filepath.Join(dir, e.Name()))
		}
	}
	slices.Sort(out)
	return out, nil
}

// Errors of Read.
var (
	ErrNone = errors.New("no recorded samples") // the folder has none
	ErrFile = errors.New("cannot replay")       // a file is damaged, or is no sample log
)

// Read calls yield for every record up to until. It starts before since, because rules need some samples to
// reach the state that they would have had at that time. A truncated file is read up to its last complete
// record.
func Read(dir, qmgr string, since, until time.Time, yield func(*Record) error) error {
	files, err := filesSince(dir, since)
	if err != nil {
		return err
	}
	for _, path := range files {
		more, err := readFile(path, qmgr, until, yield)
		if errors.Is(err, fs.ErrNotExist) {
			continue // the daemon has just removed it
		}
		if err != nil || !more {
			return err
		}
	}
	return nil
}

// filesSince lists the files from since onwards, plus one earlier file.
func filesSince(dir string, since time.Time) ([]string, error) {
	files, err := list(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	if len(files) == 0 {
		return nil, fmt.Errorf("%w in %s", ErrNone, dir)
	}
	first := 0
	for i, path := range files {
		if begun, ok := beginningOf(path); ok && begun.Before(since) {
			first = i
		}
	}
	return files[max(0, first-1):], nil
}

// beginningOf returns the time in the name of a file.
func beginningOf(path string) (time.Time, bool) {
	begun, err := time.Parse(nameLayout+suffix, filepath.Base(path))
	return begun, err == nil
}

func readFile(path, qmgr string, until time.Time, yield func(*Record) error) (more bool, err error) {
	disk, err := os.Open(path)
	if err != nil {
		return false, err
	}
	defer disk.Close()
	more, err = readFrom(disk, qmgr, until, yield)
	if bad, ok := errors.AsType[*damage](err); ok {
		if errors.Is(bad.reason, errCutOff) {
			return true, nil
		}
		return false, fmt.Errorf("%w %s: %w; move the file away to replay the others", ErrFile, path, bad.reason)
	}
	return more, err
}

// errCutOff is the damage left by a full disk or a power failure. Killing the daemon does not cause it,
// because each record is written whole.
var errCutOff = errors.New("the file is cut off")

// damage is an error in the file's contents, as opposed to an error from the caller's yield function.
type damage struct{ reason error }

func (d *damage) Error() string { return d.reason.Error() }

func readFrom(in io.Reader, qmgr string, until time.Time, yield func(*Record) error) (more bool, err error) {
	text := bufio.NewReaderSize(in, maxHead)
	line, err := text.ReadSlice('\n')
	if errors.Is(err, io.EOF) && (strings.HasPrefix(magic, string(line)) || strings.HasPrefix(string(line), magic)) {
		return false, &damage{fmt.Errorf("%w in its first line", errCutOff)}
	}
	if err != nil {
		return false, &damage{errForeign}
	}
	first, err := parseHead(line)
	if err != nil {
		return false, &damage{err}
	}
	if first.QMgr != qmgr {
		return false, &damage{fmt.Errorf("it has samples of %.48q, not of %s", first.QMgr, qmgr)}
	}
	decoder, packed := newDecoder(first), bufio.NewReader(flate.NewReader(text))
	last, buffer := time.Time{}, bytes.Buffer{}
	for {
		data, err := nextRecord(packed, &buffer)
		if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
			return true, nil
		}
		var r *Record
		if err == nil {
			r, err = decoder.Decode(data)
		}
		if err != nil {
			where := "at its beginning"
			if !last.IsZero() {
				where = "after the sample of " + last.Format(time.RFC3339)
			}
			return false, &damage{fmt.Errorf("it is damaged %s: %w", where, err)}
		}
		if r.Observation.At.After(until) {
			return false, nil
		}
		if err := yield(r); err != nil {
			return false, err
		}
		last = r.Observation.At
	}
}

// nextRecord returns a record that is valid until the next call with the same buffer.
func nextRecord(in *bufio.Reader, buffer *bytes.Buffer) ([]byte, error) {
	size, err := binary.ReadUvarint(in)
	if err != nil {
		return nil, err
	}
	if size > maxRecord {
		return nil, errors.New("a record is too long")
	}
	var sum [4]byte
	buffer.Reset()
	if _, err = io.ReadFull(in, sum[:]); err == nil {
		_, err = io.CopyN(buffer, in, int64(size)) // the buffer grows with the actual data, not with the claimed size
	}
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return nil, errCutOff
	} else if err != nil {
		return nil, err
	}
	data := buffer.Bytes()
	if crc32.ChecksumIEEE(data) != binary.LittleEndian.Uint32(sum[:]) {
		return nil, errors.New("a checksum is wrong")
	}
	return data, nil
}
