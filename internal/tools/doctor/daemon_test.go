package doctor

import (
	"fmt"
	"testing"

	"github.com/situationd/situationd/internal/httpapi"
)

func TestAddDaemon_ReportsEachWrongFileOnce(t *testing.T) {
	t.Parallel()
	var r Report
	r.Add(Missing, "members", "", "it is empty")
	r.AddDaemon(&httpapi.Status{Ready: true, Warnings: []httpapi.Warning{
		{Code: httpapi.BadMembers, Text: "the file is empty"}, {Code: httpapi.BadWebConfig, Text: "the file drops TLS"},
	}})
	if got, want := fmt.Sprint(r.Findings), "[missing: members: it is empty warning: web_config: the file drops TLS]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
