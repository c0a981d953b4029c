package probe

import (
	"slices"
	"strings"
	"testing"

	"github.com/situationd/situationd/situations/sample"
)

func TestNamed_MatchesWhatPsShows(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct{ comm, command, matches, not string }{
		{"payd", "/opt/payd -c pay.conf", "payd", "pay.conf"},
		{"payment-gateway", "/opt/payment-gateway-server", "payment-gateway-server", "payment"},
		{"pay.sh", "/bin/sh /opt/pay.sh", "pay.sh", "sh"},
		{"order-consumer-", "/bin/sh -e /opt/order-consumer-main.sh", "order-consumer-main.sh order-consumer-", "sh"},
		{"order-consumer-", "/usr/bin/awk -f /opt/order-consumer-main.awk", "order-consumer-main.awk", "awk"},
		{"bash", "bash /opt/order-consumer-main.sh start", "order-consumer-main.sh bash", "start"}, // #!/usr/bin/env bash
		{"bash", "bash -euo pipefail pay.sh", "pay.sh", "pipefail"},
		{"bash", "bash -lc pay.sh", "bash", "pay.sh"},
		{"bash", "-bash", "bash", "pay.sh"},
		{"python3.11", "/usr/bin/python3.11 -u -X dev ./pay.py in.txt", "pay.py python3*", "in.txt dev"},
		{"python3", "python3 -m pay.reader", "pay.reader", "pay"},
		{"java", "java -Xmx1g -cp lib/a.jar @opts com.bank.Reader", "com.bank.Reader java", "a.jar"},
		{"java", "java -Dx=y -jar /opt/pay.jar", "pay.jar", "pay"},
		{"MainThread", "/usr/bin/node --no-warnings server.js", "node server.js", "server"},
		{"python3", "celery: worker /opt/x", "celery python3", "worker"},
		{"vi", "vi /opt/pay.sh", "vi", "pay.sh"},
	} {
		args := strings.Fields(tt.command)
		if strings.Contains(tt.command, ": ") {
			args = []string{tt.command}
		}
		p := processNames(tt.comm, args)
		for name := range strings.FieldsSeq(tt.matches + " " + tt.not) {
			if want := slices.Contains(strings.Fields(tt.matches), name); p.Matches(name) != want {
				t.Errorf("%s matches %q: %v, want %v; %+v", name, tt.command, !want, want, p)
			}
		}
	}
}

func TestWithoutDaemon(t *testing.T) {
	t.Parallel()
	byPID := map[int]*process{}
	for pid, p := range map[int]struct {
		parent  int
		command string
	}{
		1: {0, "init"}, 2: {1, "sudo situationd run --config payd.yaml"}, 3: {2, "situationd run --config payd.yaml"},
		4: {3, "situationd-mqi"}, 5: {3, "check.sh"}, 6: {5, "pgrep -f payd"},
		7: {1, "java -Dapp=payd"}, 8: {1, "situationd run --config other.yaml"}, 9: {10, "circle"}, 10: {9, "circle"},
	} {
		args := strings.Fields(p.command)
		byPID[pid] = &process{Process: processNames(args[0], args), parent: p.parent}
	}
	list := withoutDaemon(byPID, 3)
	for pattern, want := range map[string]int{"*payd*": 1, "*situationd*": 1, "check.sh": 1, "init": 1, "circle": 2} {
		if found := slices.DeleteFunc(slices.Clone(list), func(p sample.Process) bool { return !p.Matches(pattern) }); len(found) != want {
			t.Errorf("%s finds %+v, want %d", pattern, found, want)
		}
	}
}
