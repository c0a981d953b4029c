package doctor

import (
	"context"
	"os"
	"strings"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/ops/clusterfile"
	"github.com/situationd/situationd/internal/util/cmdline"
)

// memberFiles checks the cluster file from which the queue manager runs, the logins and certificates that it names, and its unit.
func (x *examination) memberFiles() {
	if x.member.Err != nil {
		x.report.Add(apitype.CheckMissing, "cluster_file", "", "%v", x.member.Err)
	}
	for _, err := range x.member.LoginErrs {
		x.report.Add(apitype.CheckMissing, "web_config", "", "%v", err)
	}
	if len(x.member.LoginErrs) == 0 {
		for _, p := range x.member.AMQP.Problems() {
			x.report.Add(apitype.CheckWarning, "web_config", "", "%s", p.Brief())
		}
	}
	if r := x.member.BootRisk(os.DirFS("/")); r != nil {
		x.report.Add(apitype.CheckWarning, "unit", r.Fix, "%s", r.Text)
	}
}

// channelTLS checks the TLS of an embedded queue manager's channels. status is its QMSTATUS.
func (x *examination) channelTLS(ctx context.Context, link *backend.Link, status map[string]string) {
	if text := status["TLSERR"]; text != "" {
		if status["CHLTLS"] == "OPTIONAL" && strings.Contains(text, " has refused the certificate of ") {
			fix := "all hosts need the certificates of one site; copy the first host's bundle to the others, and run there: " + cmdline.Own("init", "--from", "site.tar")
			x.report.Add(apitype.CheckMissing, "tls", fix, "%s, so tls: required would stop that channel", text)
		} else {
			x.report.Add(apitype.CheckWarning, "tls", "", "%s", text)
		}
	}
	display := func(noun string) []clusterfile.Row {
		rows, _ := backend.DisplayAll(ctx, link, noun) // the next inquiry reports a lost connection
		return rows
	}
	if s := x.member.Shortfall(x.cfg, status, display); s != nil {
		x.addShortfall("tls", s)
	}
	if !x.member.IsMember() {
		return
	}
	if text := x.member.AwaitedRestart(status); text != "" {
		x.report.Add(apitype.CheckMissing, "tls", "", "%s", text)
	} else if status["CHLTLS"] == "REQUIRED" {
		x.report.Add(apitype.CheckOK, "tls", "", "channels without SSLCIPH are accepted only with a member's certificate")
	}
	for _, r := range x.member.Risks(&clusterfile.Definitions{Channels: display("CHANNEL"), Partners: display("CLUSQMGR")}) {
		x.report.Add(apitype.CheckWarning, "tls", r.Fix, "%s", r.Text)
	}
}
