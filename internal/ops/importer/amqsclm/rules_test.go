package amqsclm

import (
	"fmt"
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/rulefile"
)

func read(name string) (string, error) {
	if name != "lists/pay.txt" {
		return "", fmt.Errorf("there is no file %s", name)
	}
	return "PAY.IN\r\n\nPAY.A.*\nPAY.IN\n", nil
}

func TestRules_MatchTheCommandLine(t *testing.T) {
	t.Parallel()
	for args, want := range map[string][]string{
		"-m QM2 -c C1 -q PAY.IN -r R -l /tmp -t": {"# Imported from amqsclm -m QM2 -c C1 -q PAY.IN -t\n", "      queue: PAY.IN\n      cluster: C1\n      by: priority\n      sample: 5m\n",
			"      for: 1 sample\n      clear_for: 1 sample\n      max_wait: 10m\n      distribution: [QM2]\n      redistribute: {even_if_bound: true, backed_out: true}\n"},
		"/opt/mqm/samp/bin/amqsclm -m QM2 -c C1 -q PAY.IN -r R -l /tmp -i 86400":                             {"      sample: 1d\n", "      max_wait: 2d\n"},
		"-m QM2 -c C1 -f lists/pay.txt -r R -l /tmp -t -u LOCAL":                                             {"      name: pay\n      queue: [PAY.IN, \"PAY.A.*\"]\n"},
		`amqsclm -m AMQSCLM -c C1 -q amqsclm -r AMQSCLM -l C:\amqsclm -t amqsclm -m QM3 -c C1 -q amqsclm -t`: {"      distribution: [AMQSCLM, QM3]\n"},
		"-m QM2 -c C1 -q PAY* -t": {"      name: PAY\n", `      queue: "PAY*"`},
		"amqsclm -m QM2 -c C1 -q A -t amqsclm -m QM3 -c C1 -q A -t amqsclm -m QM3 -c C2 -q A": {
			"      distribution: [QM2, QM3]\n", "      name: A.2\n      queue: A\n      cluster: C2\n"},
	} {
		commands, err := Parse(strings.Fields(args), read)
		if err != nil {
			t.Errorf("%s: %v", args, err)
			continue
		}
		rules, notes := Rules(commands)
		if _, problems := rulefile.Load(yamlfile.File{Name: "r", Data: rules}); len(problems) > 0 {
			t.Errorf("%s: %s", args, yamlfile.FormatText(problems))
		}
		if moves := strings.Contains(string(rules), "redistribute"); moves != strings.Contains(args, " -t") {
			t.Errorf("%s: moves is %v", args, moves)
		}
		for _, part := range want {
			if !strings.Contains(string(rules), part) {
				t.Errorf("%s gave\n%s\nwithout\n%s", args, rules, part)
			}
		}
		if !strings.Contains(notes[0], ": note: end amqsclm before the daemon may act") {
			t.Errorf("%s: %q", args, notes)
		}
	}
}

// amqsclm -t moves every message. With -t, the notes name each kind of message that the rule does not move.
func TestRules_NotesListMessagesThatStay(t *testing.T) {
	t.Parallel()
	for args, moves := range map[string]bool{"-m QM2 -c C1 -q A -t": true, "-m QM2 -c C1 -q A": false} {
		commands, err := Parse(strings.Fields(args), read)
		if err != nil {
			t.Fatal(err)
		}
		_, notes := Rules(commands)
		for _, kind := range []string{
			"replies", "reports", "groups", "segments", "COD", "BOTHRESH", "came back",
			"triggered queue", "STREAMQ", "NOSHARE", "DEFSOPT(EXCL)", "QSGDISP(SHARED)", "Advanced Message Security", "connect: mqi",
		} {
			if noted := strings.Contains(strings.Join(notes, "\n"), kind); noted != moves {
				t.Errorf("%s: a note names %s: %v, want %v", args, kind, noted, moves)
			}
		}
	}
}

func TestParse_InvalidCommandLines(t *testing.T) {
	t.Parallel()
	for args, want := range map[string]string{
		"":                             "there are no arguments",
		"-m QM2":                       "-c is missing",
		"-m QM2 -c C1":                 "name them with -q or -f",
		"-m QM2 -c C1 -q A -f B":       "-q and -f exclude each other",
		"-m QM2 -c C1 -q A -z":         "no option -z",
		"-m QM2 -c C1 -q A --interval": "no option --interval",
		"-m QM2 -c C1 -q":              "the option -q has no value",
		"-m QM2 -m QM3 -c C1 -q A":     "the option -m is there twice",
		"-mQM2 -c C1 -q A":             "as in AMQSCLM; write -m QM2",
		"-m QM2 -c C1 -q A -i 0":       "from 1 to 86400",
		"-m QM2 -c C1 -q A -u local":   "LOCAL or QMGR in capitals",
		"-m QM2 -c C1 -q *A":           "has a * before its end",
		"-m +QMNAME+ -c C1 -q A":       "write the real name",
		"-m QM2 -c C1 -f none.txt":     "there is no file none.txt",
		"-m QM2 -c C1 -q A stray":      "stray belongs to no option",
		"-m QM2 -c C1 -q A:B":          "is not a valid queue name",
	} {
		if _, err := Parse(strings.Fields(args), read); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %s", args, err, want)
		}
	}
}
