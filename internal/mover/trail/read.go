package trail

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"strconv"

	"github.com/situationd/situationd/actions/journal"
)

// maxLine has room for the largest unit of work, a group of 10,000 messages.
const maxLine = 4 << 20

var linePrefix = []byte(`{"version":` + strconv.Itoa(formatVersion) + ",")

// isReadable reports whether a line looks complete and has the current format version.
func isReadable(text []byte) bool {
	return bytes.HasPrefix(text, linePrefix) && bytes.HasSuffix(text, []byte("}"))
}

// eachLine passes the lines of the file and its rotated predecessors to read, oldest first. A line that is
// too long is passed as an empty one.
func eachLine(ctx context.Context, path string, read func(text []byte)) error {
	var r *bufio.Reader
	err := journal.EachFile(path, func(f io.Reader) error {
		if r == nil {
			r = bufio.NewReaderSize(nil, maxLine)
		}
		r.Reset(f)
		return readLines(ctx, r, read)
	})
	if err != nil {
		return fmt.Errorf("read the file of moved messages: %w", err)
	}
	return nil
}

func readLines(ctx context.Context, r *bufio.Reader, read func(text []byte)) error {
	for ctx.Err() == nil {
		text, err := r.ReadSlice('\n')
		for errors.Is(err, bufio.ErrBufferFull) {
			text = nil
			_, err = r.ReadSlice('\n')
		}
		if errors.Is(err, io.EOF) {
			return nil // a line without a newline was never synced, so its unit was not committed
		}
		if err != nil {
			return err
		}
		read(bytes.TrimSpace(text))
	}
	return ctx.Err()
}
