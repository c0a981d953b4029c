package doctor

import (
	"errors"
	"io/fs"
	"slices"
	"time"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/config/datadir"
	"github.com/situationd/situationd/internal/config/webconfig"
	"github.com/situationd/situationd/internal/peers/members"
	"github.com/situationd/situationd/internal/util/lastgood"
)

// daemonDir returns the folder with the last good versions of the daemon's files.
func (x *examination) daemonDir() string {
	dir, _ := datadir.DaemonDir(x.data, x.report.QMgr) // package config has checked the name
	return dir
}

// web checks the web configurations, the ports' certificates, and whether a port refuses callers.
func (x *examination) web() {
	port := x.readWeb(x.cfg.PortWeb(x.daemonDir()))
	amqp := x.readWeb(x.cfg.AMQPWeb(x.daemonDir()))
	for _, text := range append(x.member.Expiring(port, time.Now()), amqp.Expiring(time.Now())...) {
		x.report.Add(apitype.CheckWarning, "certificate", "", "%s", text)
	}
	checkProxyLogin(x.report, x.cfg.HTTP, port.Users())
	var rest *webconfig.File
	if o := x.cfg.RESTWeb(x.daemonDir()); o.Path != x.cfg.PortWeb("").Path {
		rest = x.readWeb(o)
	}
	for _, s := range append(x.cfg.Shortfalls(port, rest, amqp, members.HostsIn), x.member.Shortfalls...) {
		x.addShortfall("port", s)
	}
}

// checkProxyLogin states that the proxy needs a login. The files do not show which one it sends, so the finding is a
// warning only if all users have another job.
func checkProxyLogin(report *Report, h *config.HTTP, users []string) {
	if h == nil || h.Proxy == nil || len(users) == 0 {
		return
	}
	const text = "%s has users, so the proxy of http.proxy needs a login of its own; without one, its users get the status 401"
	isFree := func(user string) bool {
		return user != "peer" && user != "prometheus" && !slices.Contains(h.Operators, user)
	}
	if slices.ContainsFunc(users, isFree) {
		report.Add(apitype.CheckNote, "proxy", "", text, h.WebConfig)
		return
	}
	report.Add(apitype.CheckWarning, "proxy", "add a user who is not an operator, and make the proxy send that password; or remove http.proxy, and pass the users' own logins through", text, h.WebConfig)
}

func (x *examination) addShortfall(check string, s *webconfig.Shortfall) {
	state := apitype.CheckWarning
	if s.CutsSite {
		state = apitype.CheckMissing
	}
	x.report.Add(state, check, s.Fix, "%s", s.Text)
}

// readWeb reports the problems of a web configuration. It returns nil if the configuration file names none.
func (x *examination) readWeb(o webconfig.Options) *webconfig.File {
	if o.Path == "" {
		return nil
	}
	f, _ := webconfig.Open(o) // Err returns the error too
	switch _, err := lastgood.Read(o.Path); {
	case errors.Is(err, fs.ErrPermission):
		x.report.Add(apitype.CheckUnknown, "web_config", "run doctor as the daemon's user", "%v", err)
	case f.Err() != nil:
		x.report.Add(apitype.CheckMissing, "web_config", "", "%v", f.Err())
	default:
		for _, p := range f.Problems() {
			x.report.Add(apitype.CheckWarning, "web_config", "", "%s", p.Brief())
		}
	}
	return f
}
