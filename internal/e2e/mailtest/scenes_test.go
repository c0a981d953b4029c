package mailtest

import (
	"os"
	"strings"
	"testing"
	"time"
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

const noReader = "No reader.\nNext: Start it."

func idle(queue, brief string) alert {
	return warning(queue+".idle", queue, texts{"incident": "No readers on QM3", "brief": brief, "summary": queue + " is not served"})
}

func late(queue, arguments string) alert {
	return critical("MessagesLate", queue, texts{"incident": "No readers on QM3", "brief": "Late.\nNext: Run:", "command": "situationd redistribute " + arguments})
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

// manualScene is the page for the dead server of the runbook. Its texts come from the daemon's golden file.
func manualScene(t *testing.T) scene {
	t.Helper()
	golden, err := os.ReadFile("../../judgement/testdata/scenes/server-dead.txt")
	must(t, err)
	annotation := func(name string) string {
		_, rest, _ := strings.Cut(string(golden), "\n"+name+": ")
		text, _, _ := strings.Cut(rest, "\n")
		return text
	}
	s := scene{name: "the manual's page", mail: manualBlock(t, "text\n")}
	for _, queue := range []string{"APP.PAY", "APP.Q05", "APP.Q10", "APP.Q15", "APP.Q20", "APP.Q25"} {
		a := critical("MessagesLate", queue, texts{
			"incident":    annotation("incident"),
			"brief":       annotation("brief"),
			"command":     strings.Replace(annotation("command"), "APP.PAY", queue, 1),
			"runbook_url": "https://github.com/situationd/situationd/blob/main/docs/alerts.md#messageslate",
		})
		a.GeneratorURL = "https://mq3:9420/item/QM3/" + queue
		s.alerts = append(s.alerts, a)
	}
	return s
}

func scenes(t *testing.T) []scene {
	t.Helper()
	const foreign, flat = "<b>ä</b> {{ . }} $1 %s \\E(\r\n.\r\nBcc: x\x1b\u202e!", `<b>ä</b> {{ . }} $1 %s \E(  .  Bcc: x  !`
	custom := func(queue, step string) alert {
		return warning("Full", queue, texts{"summary": queue + " is full", "description": "Puts fail.", "done": "Nothing.", "next_step": step})
	}
	return []scene{manualScene(t), {
		"two faults, and two alerts for one queue",
		[]alert{idle("A", noReader), idle("B", "Stalled.\nNext: Restart it."), idle("C", noReader), warning("MessagesHeld", "A", idle("A", noReader).Annotations)},
		"Subject: No readers on QM3\n\nA C\nNo reader.\nNext: Start it.\n\nB\nStalled.\nNext: Restart it.",
	}, {
		"commands with different flags",
		[]alert{late("A", "A --qmgr QM3"), late("B", "B --force --qmgr QM3"), late("C", "C --qmgr QM3")},
		"Subject: Late messages: No readers on QM3\n\nA C\nLate.\nNext: Run:\n  situationd redistribute A C --qmgr QM3\n\n" +
			"B\nLate.\nNext: Run:\n  situationd redistribute B --force --qmgr QM3",
	}, {
		"alerts without a brief",
		[]alert{custom("A", "Read."), custom("B", "Read."), custom("C", "Wait.")},
		"Subject: A is full (and more)\n\nA is full\nB is full\nPuts fail.\nDone: Nothing.\nNext: Read.\n\nC is full\nPuts fail.\nDone: Nothing.\nNext: Wait.",
	}, {
		"a page of an earlier release",
		[]alert{critical("MessagesLate", "A", texts{"summary": "Messages are late in A.", "next_step": "Start it."})},
		"Subject: Messages are late in A.\n\nMessages are late in A.\nNext: Start it.",
	}, {
		"no annotations",
		[]alert{warning("Bare", "A", nil)},
		"Subject: Bare\n\nBare A",
	}, {
		"an update",
		[]alert{resolved(idle("A", noReader)), idle("B", noReader), resolved(warning("MessagesHeld", "B", nil))},
		"Subject: No readers on QM3\n\nB\nNo reader.\nNext: Start it.\n\nResolved: A B (MessagesHeld)",
	}, {
		"the end",
		[]alert{resolved(idle("A", noReader)), resolved(idle("B", noReader))},
		"Subject: Resolved: 2 alerts on QM3\n\nResolved: A B",
	}, {
		"foreign text",
		[]alert{
			warning("A.idle", foreign, texts{"incident": foreign, "brief": foreign + "\nNext: Wait.", "last_reader": foreign}),
			warning("B.idle", "B", texts{"summary": foreign, "next_step": foreign}),
		},
		"Subject: " + strings.ReplaceAll(flat, "  ", " ") + strings.ReplaceAll("\n\n#\n#\nNext: Wait.\nLast reader of #: #\n\n#\nNext: #", "#", flat),
	}}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
