package mqadmin

import (
	"bufio"
	"fmt"
	"os"
	"strings"

	"github.com/situationd/situationd/mqengine/mqsc"
)

// autoCluster returns the name of the automatic cluster in an IBM MQ configuration file, or "". It
// ignores the rest of the file.
func autoCluster(name string) (string, error) {
	f, err := os.Open(name)
	if err != nil {
		return "", fmt.Errorf("configuration file: %w", err)
	}
	defer f.Close()
	lines := bufio.NewScanner(mqsc.Text(f))
	inside := false
	cluster := ""
	for lines.Scan() {
		line := strings.TrimSpace(strings.TrimPrefix(lines.Text(), "\ufeff"))
		if stanza, ok := strings.CutSuffix(line, ":"); ok {
			inside = strings.EqualFold(stanza, "AutoCluster")
			continue
		}
		key, value, ok := strings.Cut(line, "=")
		if inside && ok && strings.EqualFold(strings.TrimSpace(key), "ClusterName") {
			cluster = strings.TrimSpace(value)
		}
	}
	if err := lines.Err(); err != nil {
		return "", fmt.Errorf("configuration file %s: %w", name, err)
	}
	return cluster, nil
}
