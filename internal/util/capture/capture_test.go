package capture

import (
	"errors"
	"io"
	"testing"
	"time"
)

func TestPipe_ReadsWhatIsLeftAfterTheDeadline(t *testing.T) {
	t.Parallel()
	output, to := io.Pipe()
	p, err := newPipe(to, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer p.writer.Close() // as if a child kept the pipe open
	// The copy stalls in the middle of the first write, until the deadline has passed.
	_, firstErr := p.writer.WriteString("ab")
	_, readErr := output.Read(make([]byte, 1))
	_, secondErr := p.writer.WriteString("c")
	if err := errors.Join(firstErr, readErr, secondErr, p.reader.SetReadDeadline(time.Now())); err != nil {
		t.Fatal(err)
	}
	go func() {
		to.CloseWithError(<-p.copied)
	}()
	if rest, err := io.ReadAll(output); string(rest) != "bc" || err != nil {
		t.Errorf("the rest is %q, %v", rest, err)
	}
}
