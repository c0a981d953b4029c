package store

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/record"
	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/wal"
)

// openDamaged opens the database of a damaged store read-only, with the intact part of its logs. It adds
// any skipped data to found.Faults. It returns nil if the database cannot be opened.
func openDamaged(fs vfs.FS, dir string, found *Findings) (*pebble.DB, error) {
	names, err := fs.List(dir)
	if err != nil {
		return nil, err
	}
	v := &overlayFS{FS: fs, dir: dir, names: names, replaced: map[string][]byte{}}
	v.findManifest(found)
	db, first := v.open()
	if first == nil {
		return db, nil
	}
	cuts, err := v.damagedLogs()
	if err != nil {
		return nil, err
	}
	// Try the newest log first, because an older damaged log may be obsolete.
	for _, cut := range slices.Backward(cuts) {
		v.cutLogs(cut)
		if db, err := v.open(); err == nil {
			found.Faults = append(found.Faults, fmt.Sprintf(
				"%s is damaged from byte %d on: the changes that follow are lost, what was got since may come back", cut.name, cut.size))
			return db, nil
		}
	}
	found.Faults = append(found.Faults, (&damageError{first}).Error())
	return nil, nil
}

// overlayFS is a read-only view of a folder, with some files hidden or replaced.
type overlayFS struct {
	vfs.FS
	dir      string
	names    []string
	replaced map[string][]byte
}

func (v *overlayFS) open() (db *pebble.DB, err error) {
	defer func() {
		if r := recover(); r != nil {
			db, err = nil, fmt.Errorf("database panicked while opening: %v", r)
		}
	}()
	return pebble.Open(v.dir, &pebble.Options{
		FS: v, ReadOnly: true, DisableConsistencyCheck: true, DisableAutomaticCompactions: true, DisableTableStats: true,
		FormatMajorVersion: pebble.FormatValueSeparation, Logger: discardLogger{},
	})
}

// discardLogger drops the database's log output. The rescue finds each fault itself.
type discardLogger struct{}

func (discardLogger) Infof(string, ...any)  {}
func (discardLogger) Errorf(string, ...any) {}
func (discardLogger) Fatalf(string, ...any) {}

// findManifest replaces a missing manifest marker with one that points to the newest manifest.
func (v *overlayFS) findManifest(found *Findings) {
	const marker = "marker.manifest."
	newest := ""
	for _, name := range v.names {
		if strings.HasPrefix(name, marker) {
			return
		}
		if strings.HasPrefix(name, "MANIFEST-") {
			newest = max(newest, name)
		}
	}
	if newest == "" {
		return
	}
	v.replace(marker+"999999."+newest, nil)
	if len(found.Faults) == 0 {
		found.Faults = append(found.Faults, "the marker of the manifest is missing; "+newest+" is taken")
	}
}

func (v *overlayFS) replace(name string, content []byte) {
	if content == nil {
		content = []byte{}
	}
	v.replaced[name] = content
	if !slices.Contains(v.names, name) {
		v.names = append(v.names, name)
	}
}

// logCut gives the size of the intact part of a log.
type logCut struct {
	name string
	num  wal.NumWAL
	size int64
}

// damagedLogs returns the logs that cannot be read to their end. The last log may end in a partial record.
func (v *overlayFS) damagedLogs() ([]logCut, error) {
	logs, err := wal.Scan(wal.Dir{FS: v, Dirname: v.dir})
	if err != nil {
		return nil, err
	}
	var cuts []logCut
	for i, log := range logs {
		size, err := intactSize(log)
		if errors.Is(err, io.EOF) || (errors.Is(err, record.ErrUnexpectedEOF) && i == len(logs)-1) {
			continue
		}
		_, path := log.SegmentLocation(0)
		cuts = append(cuts, logCut{name: v.PathBase(path), num: log.Num, size: size})
	}
	return cuts, nil
}

// intactSize reads a log to its end or its first error, and returns that offset.
func intactSize(log wal.LogicalLog) (size int64, err error) {
	r := log.OpenForRead()
	defer func() { _ = r.Close() }() // read-only
	for {
		_, offset, err := r.NextRecord()
		if err != nil {
			return offset.Physical, err
		}
	}
}

// cutLogs truncates a log at its damage and hides all later logs.
func (v *overlayFS) cutLogs(cut logCut) {
	content, err := readAll(v.FS, v.PathJoin(v.dir, cut.name))
	if err != nil || int64(len(content)) < cut.size {
		content = nil
	} else {
		content = content[:cut.size]
	}
	v.replace(cut.name, content)
	v.names = slices.DeleteFunc(v.names, func(name string) bool {
		return strings.HasSuffix(name, ".log") && name > cut.name && len(name) >= len(cut.name)
	})
}

func readAll(fs vfs.FS, path string) ([]byte, error) {
	f, err := fs.Open(path)
	if err != nil {
		return nil, err
	}
	b, err := io.ReadAll(f)
	return b, errors.Join(err, f.Close())
}

func (v *overlayFS) List(dir string) ([]string, error) {
	if dir != v.dir {
		return v.FS.List(dir)
	}
	return slices.Clone(v.names), nil
}

func (v *overlayFS) Open(path string, o ...vfs.OpenOption) (vfs.File, error) {
	if content, ok := v.replaced[v.PathBase(path)]; ok {
		return vfs.NewMemFile(content), nil
	}
	f, err := v.FS.Open(path, o...)
	if err != nil || !isBlob(path) {
		return f, err
	}
	// Return an error that is not marked as corruption, which would make the database panic.
	if bad := checkBlobFooter(f); bad != nil {
		return nil, errors.Join(errBlobFooter, f.Close())
	}
	return f, nil
}

func (v *overlayFS) Stat(path string) (vfs.FileInfo, error) {
	if content, ok := v.replaced[v.PathBase(path)]; ok {
		return vfs.NewMemFile(content).Stat()
	}
	return v.FS.Stat(path)
}

// Lock does nothing. The overlay is read-only, the queue manager's own lock is held, and a database that
// panicked would never release this lock.
func (v *overlayFS) Lock(string) (io.Closer, error) { return io.NopCloser(nil), nil }
