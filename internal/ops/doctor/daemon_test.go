package doctor

import (
	"fmt"
	"testing"

	"github.com/situationd/situationd/internal/alerting/catalog"
	"github.com/situationd/situationd/internal/apitype"
)

func TestAddDaemon_ReportsEachWrongFileOnce(t *testing.T) {
	t.Parallel()
	var r Report
	r.Add(apitype.CheckMissing, "members", "", "it is empty")
	r.AddDaemon(&apitype.Status{Ready: true, Warnings: []apitype.Warning{
		{Code: catalog.BadMembers, Text: "the file is empty"}, {Code: catalog.BadWebConfig, Text: "the file drops TLS"},
	}})
	if got, want := fmt.Sprint(r.Findings), "[missing: members: it is empty warning: web_config: the file drops TLS]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestAddDaemon_ReportsEachExpiringCertificateOnce(t *testing.T) {
	t.Parallel()
	var r Report
	r.Add(apitype.CheckWarning, "certificate", "", "the port's expires")
	r.AddDaemon(&apitype.Status{Ready: true, Warnings: []apitype.Warning{
		{Code: catalog.CertificateExpires, Text: "the port's expires"}, {Code: catalog.CertificateExpires, Text: "the CA's expires"},
	}})
	if got, want := fmt.Sprint(r.Findings), "[warning: certificate: the port's expires warning: certificate: the CA's expires]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestAddDaemon_RepeatsEachProblemOnce(t *testing.T) {
	t.Parallel()
	var r Report
	r.AddDaemon(&apitype.Status{
		Ready: true, Warnings: []apitype.Warning{{Code: catalog.BadStoredRules, Text: "the file is damaged"}},
		Attention: &apitype.Attention{Problems: []apitype.Concern{
			{Code: catalog.BadStoredRules, Problem: "The file is damaged."}, {Code: catalog.Late, Item: "Q", Problem: "Messages are late.", Helps: "Start it."},
		}},
	})
	const want = "[warning: status: the file is damaged warning: status: Q: Messages are late: Start it. ok: daemon: runs]"
	if got := fmt.Sprint(r.Findings); got != want || !r.Complete() {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestAddDaemon_MentionsAHandledIncident(t *testing.T) {
	t.Parallel()
	r := Report{QMgr: "QM2"}
	r.AddDaemon(&apitype.Status{Ready: true, Attention: &apitype.Attention{OwnIncidents: []string{"Handled: No reader for Q on QM2"}}})
	const want = "[ok: daemon: runs note: incident: Handled: No reader for Q on QM2: situationd status --qmgr QM2 has the next step]"
	if got := fmt.Sprint(r.Findings); got != want || !r.Complete() {
		t.Errorf("got %s, want %s", got, want)
	}
}
