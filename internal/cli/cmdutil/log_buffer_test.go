package cmdutil

import (
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
)

func TestBufferedLogger_OutlastsAnUnreadOutput(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		reader, writer := io.Pipe()
		logger, flush := BufferedLogger(writer, func(w io.Writer) hclog.Logger { return hclog.New(&hclog.LoggerOptions{Output: w}) })
		const lines = 3000
		began := time.Now()
		for range lines {
			logger.Info(strings.Repeat("x", 1000))
		}
		flush()
		if waited := time.Since(began); waited != lineWait+flushWait {
			t.Errorf("the logger has waited %v", waited)
		}
		go func() {
			flush()
			writer.Close()
		}()
		read, _ := io.ReadAll(reader)
		kept := strings.Count(string(read), "[INFO]")
		want := fmt.Sprintf("the log's output was blocked: lines=%d\n", lines-kept)
		if kept < 900 || len(read) > maxUnwrittenLog+4000 || !strings.HasSuffix(string(read), want) {
			t.Errorf("%d lines were kept, and the output ends with %q", kept, read[max(0, len(read)-100):])
		}
	})
}
