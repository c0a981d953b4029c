package main

import (
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"testing"
)

// Every command pays for the initialization of all packages, and probes run a command every few seconds.
func TestStart_NoPackageIsCostlyToInitialize(t *testing.T) {
	t.Parallel()
	const maxBytes = 1 << 20
	cmd := exec.CommandContext(t.Context(), "situationd", "version")
	cmd.Env = append(os.Environ(), "GODEBUG=inittrace=1")
	trace, err := cmd.CombinedOutput()
	inits := regexp.MustCompile(`(?m)^init (github\.com/situationd/\S+) .* (\d+) bytes,`).FindAllStringSubmatch(string(trace), -1)
	if err != nil || len(inits) == 0 {
		t.Fatalf("the program left no trace of its packages: %v\n%s", err, trace)
	}
	for _, match := range inits {
		size, err := strconv.Atoi(match[2])
		if err != nil || size > maxBytes {
			t.Errorf("%s allocates %s bytes at every start; build its large values at their first use", match[1], match[2])
		}
	}
}
