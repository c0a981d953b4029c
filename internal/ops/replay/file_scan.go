package replay

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"time"
)

// Scan reads a log for a summary of a period. Unlike Read, it continues past a damaged file, and past a sample that
// is later than the period, because the clock may have been set back since.
type Scan struct {
	Dir, QMgr    string
	Since, Until time.Time
	// Record receives every record, including some before and after the period.
	Record func(*Record) error
	// Damaged receives each file that cannot be read to its end.
	Damaged func(path string, reason error)
	// Progress receives the bytes that are read, and the bytes of all files of the period.
	Progress func(done, total int64)
}

// maxClockStep is how far a clock may be set back without hiding samples from a Scan.
const maxClockStep = 24 * time.Hour

// Run reads the files. It returns ErrNone if the folder has none.
func (s *Scan) Run() error {
	all, err := filesSince(s.Dir, s.Since)
	if err != nil {
		return err
	}
	var (
		files []string
		read  = progressReader{report: s.Progress}
	)
	for _, path := range all {
		if begun, ok := beginningOf(path); ok && len(files) > 0 && begun.After(s.Until.Add(maxClockStep)) {
			break
		}
		if info, err := os.Stat(path); err == nil {
			read.total += info.Size()
		}
		files = append(files, path)
	}
	for _, path := range files {
		if err := s.file(path, path == all[len(all)-1], &read); err != nil {
			return err
		}
	}
	return nil
}

func (s *Scan) file(path string, newest bool, read *progressReader) error {
	disk, err := os.Open(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil // the daemon has just removed it
	case err != nil:
		return fmt.Errorf("read the recorded samples: %w", err)
	}
	defer disk.Close()
	read.Reader = disk
	before := read.done
	never := time.Unix(1<<40, 0)
	_, err = readFrom(read, s.QMgr, never, s.Record)
	if bad := (*damage)(nil); errors.As(err, &bad) {
		if !newest || !errors.Is(bad.reason, errCutOff) || !grows(disk, read.done-before) {
			s.Damaged(path, bad.reason)
		}
		return nil
	}
	return err
}

// grows reports whether a file grows beyond size within two seconds, which means that a daemon is still
// writing it.
func grows(file *os.File, size int64) bool {
	const patience, step = 2 * time.Second, 50 * time.Millisecond
	tick := time.NewTicker(step)
	defer tick.Stop()
	for range patience / step {
		if info, err := file.Stat(); err == nil && info.Size() > size {
			return true
		}
		<-tick.C
	}
	return false
}

// progressReader counts the bytes of several files.
type progressReader struct {
	io.Reader
	done, total int64
	report      func(done, total int64)
}

// Read reports the progress after each read. The newest file may have grown since it was measured.
func (p *progressReader) Read(data []byte) (int, error) {
	n, err := p.Reader.Read(data)
	p.done += int64(n)
	p.report(min(p.done, p.total), p.total)
	return n, err
}
