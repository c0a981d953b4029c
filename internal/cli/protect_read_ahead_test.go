package cli

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/e2e/slowtest"
)

func TestProtectAndDoctor_NameThePriceOfReadAhead(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	const queue = "DEFINE QLOCAL(PAY) CLUSTER(C1) DEFBIND(NOTFIXED)"
	s := newRealSite(t, queue+" DEFREADA(YES)\nDEFINE QLOCAL(OTHER) DEFREADA(YES)", queue+"\nDEFINE QALIAS(FAST) TARGET(PAY) DEFREADA(YES)")
	s.as("protect PAY --move --dry-run", 0, `DEFREADA\(YES\), an AMQP reader fetches up to 1,000`, `DEFREADA\(YES\) on FAST, `, "partly protected")
	s.as("protect PAY --move --yes", 0)
	doctor := func(qmgr string) string {
		_, output := s.run(nil, "situationd", "doctor", "--config", filepath.Join(s.dir, qmgr+".yaml"))
		return output
	}
	for qmgr, fix := range map[string]string{"QM1": "ALTER QLOCAL('PAY') DEFREADA(NO)", "QM2": "ALTER QALIAS('FAST') DEFREADA(NO)"} {
		if output := doctor(qmgr); !strings.Contains(output, fix) {
			t.Errorf("doctor does not advise %s:\n%s", fix, output)
		}
		s.mqsc(qmgr, fix)
		if output := doctor(qmgr); strings.Contains(output, "DEFREADA") {
			t.Errorf("the finding outlasts its fix:\n%s", output)
		}
	}
	if output := s.as("protect PAY --move --max-wait 2m --dry-run", 0); strings.Contains(output, "DEFREADA") {
		t.Errorf("the warning outlasts its fix:\n%s", output)
	}
}
