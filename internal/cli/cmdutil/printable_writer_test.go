package cmdutil

import (
	"bytes"
	"encoding/json"
	"fmt"
	"testing"
)

func TestWithPrintableOutput(t *testing.T) {
	const text = "ä\t\x1b[2J\a\r\u009b\u202e\r\n"
	var stdout, stderr bytes.Buffer
	env := WithPrintableOutput(&Env{Stdout: &stdout, Stderr: &stderr})
	fmt.Fprint(env.Stderr, text)
	fmt.Fprint(Raw(env.Stderr), text)
	if got, want := stderr.String(), "ä\t?[2J??\\u009b\\u202e\r\n"+text; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	if err := json.NewEncoder(env.Stdout).Encode(text); err != nil {
		t.Fatal(err)
	}
	var decoded string
	if err := json.Unmarshal(stdout.Bytes(), &decoded); err != nil || decoded != text {
		t.Errorf("JSON has become %q: %v", decoded, err)
	}
}
