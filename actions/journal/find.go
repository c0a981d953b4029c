package journal

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"time"

	"github.com/situationd/situationd/situations/sample"
)

const (
	// maxScanBytes is how many bytes one call searches. After that it returns its matches so far, and
	// a cursor.
	maxScanBytes = 32 << 20
	// maxTimeSkew is how far the timestamps of neighbouring lines may be out of order.
	maxTimeSkew = time.Second
)

// Filter selects lines of the journal. An empty field matches all lines, but only the Result Noted selects the lines
// about incidents.
type Filter struct {
	Queue     string // or CHANNEL(NAME), or QMGR(NAME)
	Situation string
	Result    string
	Since     time.Time
	Until     time.Time
}

// entryHead contains the fields that a Filter tests.
type entryHead struct {
	Time                                          time.Time
	Queue, Channel, Item, QMgr, Situation, Result string
	Incident                                      *Incident
}

func (h *entryHead) isAbout(item string) bool {
	if h.Incident != nil {
		return slices.Contains(h.Incident.Items, item) || item == sample.QMgrItem(h.Incident.QMgr).String()
	}
	return item == h.item()
}

// happened returns the time of the line's event.
func (h *entryHead) happened() time.Time {
	if h.Incident != nil {
		return h.Incident.At
	}
	return h.Time
}

func (h *entryHead) item() string {
	if h.Channel != "" {
		return sample.Item{Group: sample.GroupChannel, Name: h.Channel}.String()
	}
	return cmp.Or(h.Queue, h.Item, sample.Item{Group: sample.GroupQMgr, Name: h.QMgr}.String())
}

// Match reports whether a line matches the filter.
func (f *Filter) Match(line []byte) bool {
	matches, _ := f.evaluate(line)
	return matches
}

// evaluate reports whether a line matches, and whether it is so old that no earlier line can match.
func (f *Filter) evaluate(line []byte) (matches, tooOld bool) {
	if f.Result == "" && bytes.Contains(line, []byte(`"result":"`+Noted+`"`)) {
		return false, false
	}
	if *f == (Filter{}) {
		return json.Valid(line), false
	}
	for _, word := range []string{f.Situation, f.Result} { // a cheap test that rejects most lines
		if !bytes.Contains(line, []byte(word)) {
			return false, false
		}
	}
	var h entryHead
	if json.Unmarshal(line, &h) != nil {
		return false, false
	}
	switch {
	case h.Time.Before(f.Since), !f.Until.IsZero() && h.happened().After(f.Until):
		return false, h.Time.Before(f.Since.Add(-maxTimeSkew))
	case f.Queue != "" && !h.isAbout(f.Queue), f.Situation != "" && f.Situation != h.Situation, f.Result != "" && f.Result != h.Result:
		return false, false
	}
	return true, false
}

// FindLast returns the last matching lines, oldest first. It searches backwards from the cursor
// `before`, which is the Prev of an earlier page. If `before` is empty, it starts at the end of the
// journal. A page can be short or empty although Prev is set.
func FindLast(path, before string, limit int, filter Filter) (Page, error) {
	limit = min(max(limit, 1), MaxPage)
	files, err := filesOf(path)
	if err != nil {
		return Page{}, err
	}
	last, end := len(files)-1, int64(-1)
	if before != "" {
		if last, end, err = resolveCursor(files, before); err != nil {
			return Page{}, err
		}
	}
	page := Page{Lines: []json.RawMessage{}}
	var scanned int64
	done := false
	for i := last; i >= 0 && !done && page.Prev == ""; i-- {
		err := linesBefore(files[i].path, end, func(line []byte, at int64) bool {
			matches, tooOld := filter.evaluate(line)
			if matches {
				page.Lines = append(page.Lines, bytes.Clone(withoutSecrets(line)))
			}
			scanned += int64(len(line))
			switch {
			case tooOld, at == 0 && i == 0:
				done = true
			case len(page.Lines) >= limit || scanned >= maxScanBytes:
				page.Prev = fmt.Sprintf("%s:%d", files[i].id, at)
			}
			return !done && page.Prev == ""
		})
		if err != nil && !errors.Is(err, fs.ErrNotExist) { // a missing file was just rotated away
			return Page{}, fmt.Errorf("journal: %w", err)
		}
		end = -1
	}
	slices.Reverse(page.Lines)
	return page, nil
}

// linesBefore yields the lines of a file backwards from an offset. -1 means the end of the file.
func linesBefore(path string, end int64, yield func(line []byte, at int64) bool) error {
	f, err := openFile(path)
	if err != nil {
		return err
	}
	defer f.Close()
	if end < 0 {
		if end, err = f.Seek(0, io.SeekEnd); err != nil {
			return err
		}
		if end, err = lastLineEnd(f, end); err != nil {
			return err
		}
	}
	_, err = scanBackward(f, end, yield)
	return err
}

// Find returns matching lines, oldest first. It searches forwards from the cursor `after`, which is
// the Next of an earlier page. If `after` is empty, it starts at the beginning of the journal. A page
// can be short or empty although Next is set.
func Find(path, after string, limit int, filter Filter) (Page, error) {
	if after == "" && !filter.Since.IsZero() {
		var err error
		if after, err = cursorAt(path, filter.Since.Add(-maxTimeSkew)); err != nil {
			return Page{}, err
		}
	}
	out, scanned := Page{Lines: []json.RawMessage{}}, 0
	limit = min(max(limit, 1), MaxPage)
	for {
		page, err := Read(path, after, limit-len(out.Lines))
		if err != nil {
			return Page{}, err
		}
		for _, line := range page.Lines {
			if matches, _ := filter.evaluate(line); matches {
				out.Lines = append(out.Lines, line)
			}
			scanned += len(line)
		}
		after = page.Next
		// Return only at the end of a page, because Read provides no cursor for a position inside a
		// page.
		isFull := len(out.Lines) == limit || (len(out.Lines) > 0 && filter != Filter{})
		if after == "" || isFull || scanned >= maxScanBytes {
			out.Next = after
			return out, nil
		}
	}
}

// cursorAt returns a cursor that points just past the last line written at or before the given time.
func cursorAt(path string, until time.Time) (string, error) {
	files, err := filesOf(path)
	if err != nil {
		return "", err
	}
	for i := len(files) - 1; i >= 0; i-- {
		at, err := searchFileForTime(files[i].path, until)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return "", fmt.Errorf("journal: %w", err)
		}
		if at > 0 {
			return fmt.Sprintf("%s:%d", files[i].id, at), nil
		}
	}
	return "", nil
}

// searchFileForTime returns the offset just past a file's last line written at or before the given time.
func searchFileForTime(path string, until time.Time) (int64, error) {
	f, err := openFile(path)
	if err != nil {
		return 0, err
	}
	defer f.Close()
	end, err := f.Seek(0, io.SeekEnd)
	if err != nil {
		return 0, err
	}
	if end, err = lastLineEnd(f, end); err != nil {
		return 0, err
	}
	return searchTime(f, end, until)
}
