package local

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

// PROTOCOL.md lists every kind of frame with its number.
func TestProtocolPage_KindsOfFrames(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("PROTOCOL.md")
	if err != nil {
		t.Fatal(err)
	}
	for k, name := range map[Kind]string{
		KindOpen: "MQOPEN", KindClose: "MQCLOSE", KindPut: "MQPUT; MQPUT1", KindGet: "MQGET", KindCommit: "MQCMIT", KindBack: "MQBACK",
		KindCancel: "cancel", KindCommand: "MQSC command", KindMove: "move", KindInstances: "instances", KindSample: "sample",
		KindWatch: "watch", KindDisconnect: "MQDISC", KindEnd: "end the queue manager", KindExplain: "explain routing", KindTransfer: "transfer",
		KindCollect: "collect", KindReaders: "readers",
	} {
		if row := fmt.Sprintf("\n| %d | %s", k, name); !strings.Contains(string(page), row) {
			t.Errorf("no row %q", row[1:])
		}
	}
	for k, name := range map[Kind]string{KindHello: "hello", KindWelcome: "welcome", KindRefuse: "refuse", KindReply: "reply", KindChange: "changes"} {
		if !strings.Contains(string(page), fmt.Sprintf("`%s` (%d)", name, k)) {
			t.Errorf("%s (%d) is missing", name, k)
		}
	}
}

func TestProtocolPage_Features(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("PROTOCOL.md")
	if err != nil {
		t.Fatal(err)
	}
	_, table, _ := strings.Cut(string(page), "| bit | adds |\n|---|---|\n")
	table, _, _ = strings.Cut(table, "\n\n")
	var listed Feature
	for row := range strings.Lines(table) {
		var bit Feature
		if _, err := fmt.Sscanf(row, "| %d |", &bit); err != nil {
			t.Fatalf("%s: %v", row, err)
		}
		listed |= bit
	}
	if listed != AllFeatures {
		t.Errorf("the page and feature.go differ in the bits %d", listed^AllFeatures)
	}
}
