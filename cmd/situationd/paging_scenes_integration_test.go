//go:build integration

package main

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/alerting/incident"
)

// Each scene pages its cause through a real Alertmanager, and the page's advice ends it. Each receiver is notified once
// for each member. Each scene is played again beside older faults, which must hide nothing. With -v the test prints the pages.
func TestPaging_Scenes(t *testing.T) {
	t.Parallel()
	if *previousRelease == "" {
		t.Skip("-script.previous names no program of the last release; .ci/soak paging builds one")
	}
	library, helper, err := standIn.Make()
	if err != nil {
		t.Fatal(err)
	}
	scenes, err := os.ReadFile("testdata/paging/scenes.sh")
	if err != nil {
		t.Fatal(err)
	}
	for _, scene := range []string{"freeze", "drain", "channel", "full", "formula", "recovery", "earlier"} {
		for name, second := range map[string]string{scene: "", scene + "-second": "yes"} {
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				m := newManual(t)
				m.choosePorts("@new", "@old", "@count", "@q1", "@q2", "@q3", "@h1", "@h2", "@h3")
				variables := fmt.Sprintf("LIBRARY=%s HELPER=%s PREVIOUS=%s HOOK=%s SECOND=%s\n", library, helper, *previousRelease, chat(t, m.root), second)
				variables += fmt.Sprintf("READER_BACK=%q\n", regexp.QuoteMeta(incident.ReaderBack.Step("QM2")))
				for _, qmgr := range []string{"QM2", "QM3"} {
					variables += fmt.Sprintf("NO_READER_%s=%q\n", qmgr, regexp.QuoteMeta(incident.ReaderNone.Step(qmgr)))
				}
				m.run(variables + m.ports.Replace("NEW_PORT=@new OLD_PORT=@old COUNT_PORT=@count"+pagingHosts) + string(scenes) + "scene_" + scene + "\nfinish")
				pages, _ := os.ReadFile(filepath.Join(m.root, "new")) // only for the log
				t.Log(strings.ReplaceAll(string(pages), "\t", "\n  "))
			})
		}
	}
}

// pagerDuty returns a mock that writes the incident key and the subject of each event as one line to the file keys.
func pagerDuty(t *testing.T, dir string) http.HandlerFunc {
	t.Helper()
	file, err := os.Create(filepath.Join(dir, "keys"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { file.Close() })
	return func(_ http.ResponseWriter, r *http.Request) {
		var event struct {
			Key     string `json:"dedup_key"`
			Payload struct{ Summary string }
		}
		if err := json.NewDecoder(r.Body).Decode(&event); err != nil {
			t.Errorf("PagerDuty: %v", err)
		}
		fmt.Fprintln(file, event.Key, event.Payload.Summary)
	}
}

// chat starts mocks of Slack and PagerDuty, and returns their URL. Slack writes each message as one line to the file with the webhook's name.
func chat(t *testing.T, dir string) string {
	t.Helper()
	const maxLines = 25
	mux := http.NewServeMux()
	mux.Handle("/keys", pagerDuty(t, dir))
	for name, isLimited := range map[string]bool{"new": true, "new-team": true, "old": false, "old-team": false, "count": true, "count-team": true} {
		file, err := os.Create(filepath.Join(dir, name))
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { file.Close() })
		mux.HandleFunc("/"+name, func(w http.ResponseWriter, r *http.Request) {
			var message struct {
				Attachments [1]struct{ Title, Text string }
			}
			if err := json.NewDecoder(r.Body).Decode(&message); err != nil {
				t.Errorf("%s: %v", name, err)
			}
			text := strings.TrimSpace(message.Attachments[0].Title + "\n" + message.Attachments[0].Text)
			if isLimited && strings.Count(text, "\n") >= maxLines {
				t.Errorf("a notification has more than %d lines:\n%s", maxLines, text)
			}
			fmt.Fprintln(file, strings.ReplaceAll(text, "\n", "\t"))
			_, _ = io.WriteString(w, "ok")
		})
	}
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)
	return server.URL
}
