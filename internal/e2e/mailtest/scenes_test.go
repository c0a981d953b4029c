package mailtest

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/alerting/incident"
)

type texts = map[string]string

// alert has the fields that Alertmanager's API and its templates share.
type alert struct {
	Labels       texts     `json:"labels"`
	Annotations  texts     `json:"annotations,omitempty"`
	GeneratorURL string    `json:"generatorURL,omitempty"`
	EndsAt       time.Time `json:"endsAt,omitzero"`
}

func warning(name, queue string, annotations texts) alert {
	return alert{Labels: texts{"alertname": name, "severity": "warning", "qmgr": "QM3", "queue": queue}, Annotations: annotations}
}

func critical(name, queue string, annotations texts) alert {
	a := warning(name, queue, annotations)
	a.Labels["severity"] = "critical"
	return a
}

func resolved(a alert) alert {
	a.EndsAt = time.Now()
	return a
}

const (
	noReader = "No reader.\nNext: Start it."
	caveat   = ". The alerts of a silent daemon end too, so check with situationd status."

	// foreign is a text that could add lines or markup, and flat is its harmless form.
	foreign = "<b>ä</b> <!channel> [a](b) 1<2 '*' {{ . }} $1 %s \\E(\r\n.\r\nBcc: x\x1b\u202e!"
	flat    = `‹b>ä‹/b> ‹!channel> [a] (b) 1<2 '*' {{ . }} $1 %s \E(  .  Bcc: x  !`
)

func idle(queue, text string) alert {
	return warning(queue+".idle", queue, texts{
		"incident": "No readers on QM3", "incident_id": "QM3 readers/QM3", "incident_at": "10:00", "incident_text": text, "summary": queue + " is not served",
	})
}

func (a alert) with(annotation, text string) alert {
	a.Annotations[annotation] = text
	return a
}

// scene is one group of alerts, in Alertmanager's order, and its mail.
type scene struct {
	name   string
	alerts []alert
	mail   string
}

// manualBlock returns the rest of the first code block in docs/paging.md that has this language and start.
func manualBlock(t *testing.T, start string) string {
	t.Helper()
	page, err := os.ReadFile("../../../docs/paging.md")
	must(t, err)
	_, rest, _ := strings.Cut(string(page), "```"+start)
	block, _, found := strings.Cut(rest, "\n```")
	if !found {
		t.Fatalf("docs/paging.md has no block of %s", start)
	}
	return block
}

// manualScene is the page for the dead server of the runbook, in the daemon's words.
func manualScene(t *testing.T) scene {
	t.Helper()
	now := time.Date(2027, 1, 1, 10, 44, 40, 0, time.UTC)
	symptoms := make([]incident.Symptom, 30)
	for i := range symptoms {
		symptoms[i] = incident.Symptom{
			Kind: incident.KindReaders, Level: incident.Handled, QMgr: "QM3", Item: fmt.Sprintf("APP.Q%02d", i+1), Reader: incident.ReaderNone,
			Since: now.Add(-73 * time.Second), To: []string{"QM2"}, NoSpare: true, Moved: 4,
		}
	}
	late := symptoms[:3]
	for i := range late {
		late[i].Late, late[i].Movable = true, true
		late[i].Waiting, late[i].BackedOut, late[i].WaitS = 1, 1, new(73.0)
	}
	notes := incident.Notes(symptoms, now)
	s := scene{name: "the manual's page", mail: manualBlock(t, "text\n")}
	for i := range late {
		note := notes[late[i].Subject()]
		a := critical("MessagesLate", late[i].Item, texts{
			"incident": note.Title, "incident_id": note.Key, "incident_text": note.Text,
			"runbook_url": "https://github.com/situationd/situationd/blob/main/docs/alerts.md#messageslate",
		})
		a.GeneratorURL = "https://mq3:9420/item/QM3/" + late[i].Item
		s.alerts = append(s.alerts, a)
	}
	return s
}

func foreignScene() scene {
	return scene{
		"foreign text",
		[]alert{
			critical("Rule", "A", texts{"incident": foreign, "incident_id": foreign, "incident_text": strings.ReplaceAll(foreign, "\n", " ")}),
			critical("Rule", "B", texts{"summary": foreign, "next_step": foreign, "runbook_url": foreign}),
		},
		"Subject: " + strings.ReplaceAll(flat, "  ", " ") + strings.ReplaceAll("\n\n#\n\n#\nNext: #\nRunbook: #", "#", flat),
	}
}

func scenes(t *testing.T) []scene {
	t.Helper()
	var full []alert
	for queue := range strings.SplitSeq("ABCDEFGHIJKL", "") {
		full = append(full, warning("Full", queue, texts{"summary": queue, "description": "Puts fail.", "done": "Did nothing.", "next_step": "Read " + queue}))
	}
	long := strings.Repeat("\nLine", 14)
	return []scene{manualScene(t), foreignScene(), {
		"copies of different age",
		[]alert{idle("A", "Outdated"), idle("B", noReader).with("incident_at", "10:01"), idle("C", "Outdated")},
		"Subject: No readers on QM3\n\n" + noReader,
	}, {
		"two incidents",
		[]alert{idle("A", noReader), idle("B", "Stalled.").with("incident_id", "QM3").with("incident", "Stalled"), idle("C", noReader)},
		"Subject: No readers on QM3 (and more)\n\n" + noReader + "\n\nStalled.",
	}, {
		"an outage beside older and newer warnings",
		[]alert{
			warning("BackoutQueue", "", texts{"summary": "Old", "incident_priority": "1 09:00"}),
			warning("DeadLetters", "", texts{"incident": "New", "incident_text": "New letters", "incident_priority": "1 11:00"}),
			warning("SituationdWarning", "", texts{"summary": "From Prometheus"}),
			warning("TogglePut", "A", idle("A", noReader).Annotations).with("incident_priority", "2 10:00"),
		},
		"Subject: No readers on QM3 (and more)\n\n" + noReader + "\n\nNew letters\n\nOld\n\nFrom Prometheus",
	}, {
		"a long outage beside a warning",
		[]alert{
			warning("BackoutQueue", "", texts{"summary": "Old", "incident_priority": "1 09:00", "done": "Left them.", "next_step": "Move them."}),
			warning("TogglePut", "A", idle("A", "First"+long+long[:25]).Annotations).with("incident_priority", "2 10:00"),
		},
		"Subject: No readers on QM3 (and more)\n\nFirst" + long + long[:25] + "\nAlso: Old\nThis covers 1 of 2 alerts. Run situationd status for more.",
	}, {
		"an incident that does not fit",
		[]alert{idle("A", "First"+long), idle("B", "Second"+long).with("incident_id", "other")},
		"Subject: No readers on QM3\n\nFirst" + long + "\nAlso: Second\nThis covers 1 of 2 alerts. Run situationd status for more.",
	}, {
		"alerts without an incident",
		full,
		"Subject: A (and more)\n\nA\nB\nC\nD\nE\nF\nG\nH\nI\nJ\nPuts fail.\nDid nothing.\nNext: Read A\nThis covers 10 of 12 alerts. Run situationd status for more.",
	}, {
		"a page of an earlier release",
		[]alert{critical("MessagesLate", "A", texts{"summary": "Messages are late in A.", "next_step": "Start it."})},
		"Subject: Messages are late in A.\n\nMessages are late in A.\nNext: Start it.",
	}, {
		"late messages beside a formula",
		[]alert{critical("Another", "A", idle("A", noReader).Annotations), critical("MessagesLate", "B", idle("B", noReader).Annotations)},
		"Subject: Late messages: No readers on QM3\n\n" + noReader,
	}, {
		"several rules of one incident",
		[]alert{idle("A", noReader), warning("ActionBlocked", "B", idle("B", noReader).Annotations), warning("TogglePut", "B", idle("B", noReader).Annotations)},
		"Subject: No readers on QM3\n\n" + noReader,
	}, {
		"no annotations",
		[]alert{warning("Bare", "A", nil)},
		"Subject: Bare\n\nBare A",
	}, {
		"an update",
		[]alert{resolved(idle("A", noReader)), idle("B", noReader), resolved(warning("MessagesHeld", "B", nil))},
		"Subject: No readers on QM3\n\n" + noReader + "\nNo longer reported: A, B (MessagesHeld)" + caveat,
	}, {
		"the end of a queue manager's outage",
		[]alert{resolved(critical("Blind", "", texts{"incident": "Cannot connect to queue manager QM3"}))},
		"Subject: Resolved: Cannot connect to queue manager QM3\n\nNo longer reported: QM3" + caveat,
	}, {
		"the end",
		[]alert{resolved(idle("A", noReader)), resolved(idle("B", noReader))},
		"Subject: Resolved: 2 alerts on QM3\n\nNo longer reported: A, B" + caveat,
	}}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
