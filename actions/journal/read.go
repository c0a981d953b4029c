package journal

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"hash/fnv"
	"io"
	"io/fs"
	"os"
	"strconv"
	"strings"
)

// Page is a part of the journal, oldest line first. The lines are as in the file, except for secrets in addresses.
type Page struct {
	Lines []json.RawMessage
	Next  string // cursor of the next page; "" at the end
	Prev  string // cursor of the previous page, if the page was read backwards; "" at the beginning
}

const (
	MaxPage = 10000
	maxLine = 1 << 20
)

// ErrCursor is wrapped when a cursor is malformed, or its file was rotated away.
var ErrCursor = errors.New("this journal cursor is no longer valid; omit it to start at the oldest entry")

// Read reads up to limit lines after a cursor, or from the oldest line if the cursor is "". It needs
// no open Journal. It skips lines that are not valid JSON, such as one that is being written.
func Read(path, after string, limit int) (Page, error) {
	limit = min(max(limit, 1), MaxPage)
	files, err := filesOf(path)
	if err != nil {
		return Page{}, err
	}
	start, offset := 0, int64(0)
	if after != "" {
		if start, offset, err = resolveCursor(files, after); err != nil {
			return Page{}, err
		}
	}
	page := Page{Lines: []json.RawMessage{}}
	for i := start; i < len(files); i++ {
		hasMore, end, err := readLines(files[i].path, offset, limit, &page.Lines)
		if err != nil {
			return Page{}, err
		}
		if hasMore {
			page.Next = fmt.Sprintf("%s:%d", files[i].id, end)
			return page, nil
		}
		offset = 0
	}
	return page, nil
}

func fileID(path string) (string, error) {
	f, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer f.Close()
	return hashFirstLine(f)
}

func hashFirstLine(r io.Reader) (string, error) {
	line, err := firstLine(r)
	if err != nil {
		return "", err
	}
	return hashOf(line), nil
}

// firstLine returns the first line, or as much of it as fits a buffer.
func firstLine(r io.Reader) ([]byte, error) {
	line, err := bufio.NewReader(r).ReadSlice('\n')
	if errors.Is(err, bufio.ErrBufferFull) {
		return line, nil
	}
	return line, err
}

func hashOf(line []byte) string {
	h := fnv.New64a()
	h.Write(line)
	return strconv.FormatUint(h.Sum64(), 16)
}

// resolveCursor returns the index of the file and the offset that a cursor points to.
func resolveCursor(files []lineFile, cursor string) (index int, offset int64, err error) {
	id, offsetText, ok := strings.Cut(cursor, ":")
	offset, perr := strconv.ParseInt(offsetText, 10, 64)
	if !ok || perr != nil || offset < 0 {
		return 0, 0, fmt.Errorf("%q: %w", cursor, ErrCursor)
	}
	for i, f := range files {
		if f.id == id {
			return i, offset, nil
		}
	}
	return 0, 0, fmt.Errorf("%q: %w", cursor, ErrCursor)
}

// readLines appends complete lines from offset to out, until out has limit lines. hasMore reports that
// more lines follow, and end is their offset.
func readLines(path string, offset int64, limit int, out *[]json.RawMessage) (hasMore bool, end int64, err error) {
	f, err := openFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return false, 0, nil // the file was just rotated away
	}
	if err != nil {
		return false, 0, fmt.Errorf("journal: %w", err)
	}
	defer f.Close()
	if _, err := f.Seek(offset, io.SeekStart); err != nil {
		return false, 0, fmt.Errorf("journal: %w", err)
	}
	r := bufio.NewReaderSize(f, 64<<10)
	for {
		if len(*out) >= limit {
			_, err := r.Peek(1)
			return err == nil, offset, nil
		}
		line, err := r.ReadBytes('\n')
		if err != nil { // the end of the file, or a line that is being written
			if errors.Is(err, io.EOF) {
				err = nil
			}
			return false, offset, err
		}
		offset += int64(len(line))
		if json.Valid(line) {
			*out = append(*out, withoutSecrets(line[:len(line)-1]))
		}
	}
}
