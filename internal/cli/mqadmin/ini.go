package mqadmin

import (
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/situationd/situationd/internal/util/textfile"
)

// autoCluster returns the name of the automatic cluster in an IBM MQ configuration file, or "". It
// ignores the rest of the file.
func autoCluster(name string) (string, error) {
	f, err := os.Open(name)
	if err != nil {
		return "", fmt.Errorf("configuration file: %w", err)
	}
	defer f.Close()
	data, err := io.ReadAll(io.LimitReader(f, 1<<20)) // a device may have no end
	if err != nil {
		return "", fmt.Errorf("configuration file: %w", err)
	}
	text, err := textfile.Decode(data)
	if err != nil {
		return "", fmt.Errorf("configuration file %s: %w", name, err)
	}
	inside := false
	cluster := ""
	for line := range strings.FieldsFuncSeq(text, func(r rune) bool { return r == '\r' || r == '\n' }) {
		line = strings.TrimSpace(line)
		if stanza, ok := strings.CutSuffix(line, ":"); ok {
			inside = strings.EqualFold(stanza, "AutoCluster")
			continue
		}
		key, value, ok := strings.Cut(line, "=")
		if inside && ok && strings.EqualFold(strings.TrimSpace(key), "ClusterName") {
			cluster = strings.TrimSpace(value)
		}
	}
	return cluster, nil
}
