package runmqsc

import (
	"errors"
	"io"
	"testing"
	"time"
)

func TestOutputPipe_ReadsWhatIsLeftAfterTheDeadline(t *testing.T) {
	t.Parallel()
	output, to := io.Pipe()
	p, err := newOutputPipe(to)
	if err != nil {
		t.Fatal(err)
	}
	// The copy stalls in the middle of the first write, until the deadline has passed.
	_, firstErr := p.writer.WriteString("ab")
	_, readErr := output.Read(make([]byte, 1))
	_, secondErr := p.writer.WriteString("c")
	if err := errors.Join(firstErr, readErr, secondErr, p.writer.Close(), p.reader.SetReadDeadline(time.Now())); err != nil {
		t.Fatal(err)
	}
	go func() {
		<-p.copied
		to.CloseWithError(p.reader.Close())
	}()
	if rest, err := io.ReadAll(output); string(rest) != "bc" || err != nil {
		t.Errorf("the rest is %q, %v", rest, err)
	}
}
