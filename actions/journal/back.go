package journal

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"time"
)

// reverseBlockSize is the size of one read when reading backwards.
const reverseBlockSize = 64 << 10

// ReadBack yields the lines of the journal from newest to oldest, until yield returns false. It starts
// at the last line that is not after until, or at the end if until is zero. A line is valid only
// during the call of yield.
func ReadBack(path string, until time.Time, yield func(line []byte) bool) error {
	files, err := filesOf(path)
	if err != nil {
		return err
	}
	for i := len(files) - 1; i >= 0; i-- {
		more, err := readFileBackward(files[i].path, until, yield)
		if errors.Is(err, fs.ErrNotExist) {
			continue // the file was just rotated away
		}
		if err != nil {
			return fmt.Errorf("journal: %w", err)
		}
		if !more {
			return nil
		}
	}
	return nil
}

func readFileBackward(path string, until time.Time, yield func([]byte) bool) (more bool, err error) {
	f, err := openFile(path)
	if err != nil {
		return false, err
	}
	defer f.Close()
	end, err := f.Seek(0, io.SeekEnd)
	if err != nil {
		return false, err
	}
	if end, err = lastLineEnd(f, end); err != nil {
		return false, err
	}
	if !until.IsZero() {
		if end, err = searchTime(f, end, until); err != nil {
			return false, err
		}
	}
	return scanBackward(f, end, func(line []byte, _ int64) bool { return yield(withoutSecrets(line)) })
}

// scanBackward yields the lines before the offset end, last line first, each with its own offset.
func scanBackward(f io.ReaderAt, end int64, yield func(line []byte, at int64) bool) (more bool, err error) {
	var rest []byte // the end of a line that starts in the previous block
	block := make([]byte, reverseBlockSize)
	for end > 0 {
		n := min(int64(len(block)), end)
		if _, err := f.ReadAt(block[:n], end-n); err != nil && !errors.Is(err, io.EOF) {
			return false, err
		}
		end -= n
		text := append(bytes.Clone(block[:n]), rest...)
		if len(text) > maxLine+reverseBlockSize {
			return false, errors.New("a line is too long")
		}
		text = bytes.TrimSuffix(text, []byte("\n"))
		for {
			i := bytes.LastIndexByte(text, '\n')
			if i < 0 {
				break
			}
			if !yield(text[i+1:], end+int64(i)+1) {
				return false, nil
			}
			text = text[:i]
		}
		rest = text
		if end > 0 {
			rest = append(rest[:len(rest):len(rest)], '\n')
		}
	}
	return len(rest) == 0 || yield(rest, 0), nil
}

// searchTime returns the end of the last line that is not after until. It uses a binary search,
// because the lines are sorted by time, except for a few that were written concurrently.
func searchTime(f io.ReaderAt, end int64, until time.Time) (int64, error) {
	low, high := int64(0), end // the line that ends at low is not after until; the one that ends at high may be
	for low < high {
		middle, err := lastLineEnd(f, low+(high-low+1)/2)
		if err != nil {
			return 0, err
		}
		if middle <= low { // the middle is inside the line at low, so test that line
			if middle, err = nextLineEnd(f, low, high); err != nil {
				return 0, err
			}
		}
		at, err := timeOfLine(f, middle)
		if err != nil {
			return 0, err
		}
		if at.After(until) {
			start, err := lastLineEnd(f, middle-1)
			if err != nil {
				return 0, err
			}
			high = start
			continue
		}
		low = middle
	}
	return low, nil
}

// nextLineEnd returns the end of the line that starts at from.
func nextLineEnd(f io.ReaderAt, from, end int64) (int64, error) {
	block := make([]byte, 4<<10)
	for at := from; at < end; at += int64(len(block)) {
		n, err := f.ReadAt(block[:min(int64(len(block)), end-at)], at)
		if err != nil && !errors.Is(err, io.EOF) {
			return 0, err
		}
		if i := bytes.IndexByte(block[:n], '\n'); i >= 0 {
			return at + int64(i) + 1, nil
		}
	}
	return end, nil
}

// timeOfLine returns the time of the line that ends at an offset. An invalid line gets the zero time.
func timeOfLine(f io.ReaderAt, end int64) (time.Time, error) {
	start, err := lastLineEnd(f, end-1)
	if err != nil {
		return time.Time{}, err
	}
	line := make([]byte, min(end-start, maxLine))
	if _, err := f.ReadAt(line, start); err != nil && !errors.Is(err, io.EOF) {
		return time.Time{}, err
	}
	var e struct {
		Time time.Time `json:"time"`
	}
	if json.Unmarshal(line, &e) != nil {
		return time.Time{}, nil //nolint:nilerr // a line that is not an entry has no time
	}
	return e.Time, nil
}
