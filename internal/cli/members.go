package cli

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"os/signal"
	"strings"
	"syscall"
	"time"

	promconfig "github.com/prometheus/common/config"
	"github.com/spf13/cobra"

	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/config/httpconfig"
	"github.com/situationd/situationd/internal/peers/estate"
	"github.com/situationd/situationd/internal/peers/members"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/internal/util/yamlfile"
)

// memberFlags select the queue managers of a members file.
type memberFlags struct {
	file    string
	only    []string
	qmgrs   []string
	scheme  string
	timeout time.Duration
	yes     bool
}

// qmgrFlag is --qmgr. With --members it can be repeated, or take a comma-separated list.
type qmgrFlag struct{ flags *daemonFlags }

func (q qmgrFlag) String() string { return q.flags.qmgr }
func (qmgrFlag) Type() string     { return "string" }

func (q qmgrFlag) Set(value string) error {
	q.flags.qmgr = value
	q.flags.members.qmgrs = append(q.flags.members.qmgrs, strings.Split(value, ",")...)
	return nil
}

// registerMembers adds the flags of a command that can ask many daemons. Call it after register.
func (f *daemonFlags) registerMembers(cmd *cobra.Command) {
	m, flags := &f.members, cmd.Flags()
	flags.StringVar(&m.file, "members", "", "ask the daemons of all queue managers in this members `file`")
	flags.Bool("site", false, "ask the daemons of all members, with the members file and the login that init has installed")
	flags.StringArrayVar(&m.only, "only", nil, "with --members, ask only the members with this `LABEL=VALUE`; can be repeated")
	flags.StringVar(&m.scheme, "scheme", "", "with --members, http or https, for members without the label __scheme__ (default: https if --http-config has a tls_config)")
	flags.DurationVar(&m.timeout, "timeout", estate.DefaultTimeout, "with --members, how long to wait for each answer of a daemon")
	flags.Lookup("qmgr").Usage += "; with --members, ask only these, as in QM1,QM2"
}

// many reports whether the command asks the daemons of a members file.
func (f *daemonFlags) many() bool { return f.members.file != "" }

// check rejects the flags that would have no effect.
func (f *daemonFlags) check(cmd *cobra.Command) error {
	verb, m := cmdutil.VerbOf(cmd), &f.members
	switch {
	case cmd.Flags().Changed("members") && !f.many(): // an empty shell variable must not silently redirect the command to this host
		return cmdutil.Usagef("%s: --members needs the name of a file", verb)
	case f.httpConfig != "" && f.url == "" && !f.many():
		return cmdutil.Usagef("%s: --http-config is for a daemon's port; name the daemon with --url, or leave it out to use daemon.sock", verb)
	case cmd.Flags().Lookup("members") == nil:
		return nil
	case !f.many():
		for _, name := range []string{"only", "scheme", "timeout"} {
			if cmd.Flags().Changed(name) {
				return cmdutil.Usagef("%s: --%s needs --members FILE", verb, name)
			}
		}
	case m.scheme != "" && m.scheme != "http" && m.scheme != "https":
		return cmdutil.Usagef("%s: --scheme is http or https, not %q", verb, m.scheme)
	case m.timeout <= 0:
		return cmdutil.Usagef("%s: --timeout is a duration such as 10s", verb)
	}
	return f.notWithMembers(cmd, "url", "data", "offline")
}

// notWithMembers rejects the named flags if --members is set.
func (f *daemonFlags) notWithMembers(cmd *cobra.Command, names ...string) error {
	for _, name := range names {
		if f.many() && cmd.Flags().Changed(name) {
			many := "--members"
			if cmd.Flags().Changed("site") {
				many = "--site"
			}
			return cmdutil.Usagef("%s: --%s is for one daemon; leave out --%s or %s", cmdutil.VerbOf(cmd), name, name, many)
		}
	}
	return nil
}

// portClient returns the client for the ports of daemons, and the scheme that --http-config implies.
func (f *daemonFlags) portClient(env *cmdutil.Env) (client *http.Client, scheme string, err error) {
	if f.httpConfig == "" {
		transport := proxyNamer{http.DefaultTransport, http.ProxyFromEnvironment, "NO_PROXY"}
		return &http.Client{Transport: transport, CheckRedirect: neverAsGet}, "http", nil
	}
	file, problems, err := config.LoadClient(f.httpConfig)
	if err != nil {
		return nil, "", cmdutil.Usagef("--http-config: %w", err)
	}
	if _, err := env.Stderr.Write(yamlfile.FormatText(problems)); err != nil {
		return nil, "", cmdutil.Failedf("%w", err)
	}
	if file == nil {
		return nil, "", cmdutil.ExitSilently(cmdutil.ExitUsage)
	}
	if client, err = httpconfig.NewClient(file.HTTP, "command", promconfig.WithUserAgent("situationd")); err != nil {
		return nil, "", cmdutil.Usagef("--http-config %s: %w", f.httpConfig, err)
	}
	if file.HTTP.FollowRedirects {
		client.CheckRedirect = neverAsGet
	}
	if file.HTTP.ProxyFromEnvironment {
		client.Transport = proxyNamer{client.Transport, file.HTTP.Proxy(), "NO_PROXY"}
	} else if proxyFor := file.HTTP.Proxy(); proxyFor != nil {
		client.Transport = proxyNamer{client.Transport, proxyFor, "no_proxy in " + f.httpConfig}
	}
	return client, file.Scheme, nil
}

// chosenMembers returns the members that the flags select.
func (f *daemonFlags) chosenMembers(env *cmdutil.Env) ([]estate.Member, error) {
	all, err := members.Load(f.members.file)
	if err == nil {
		all, err = members.Select(all, f.members.only, f.members.qmgrs)
	}
	if err != nil {
		return nil, cmdutil.Usagef("%w", err)
	}
	if f.httpConfig == "" { // like a daemon's peer client: no proxy from the environment, and no redirects
		client := &http.Client{Transport: &http.Transport{}, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
		return withEndpoints(all, cmp.Or(f.members.scheme, "http"), client), nil
	}
	client, scheme, err := f.portClient(env)
	return withEndpoints(all, cmp.Or(f.members.scheme, scheme), client), err
}

func withEndpoints(all []members.Member, scheme string, client *http.Client) []estate.Member {
	out := make([]estate.Member, len(all))
	for i, m := range all {
		out[i] = estate.Member{QMgr: m.QMgr, Labels: m.Labels}
		for _, url := range m.URLs(scheme) {
			out[i].Endpoints = append(out[i].Endpoints, estate.Endpoint{URL: url, HTTP: client})
		}
	}
	return out
}

// askEstate runs a request on all daemons of the chosen members.
func askEstate[T any](ctx context.Context, env *cmdutil.Env, f *daemonFlags, o estate.Options, request estate.Request[T]) ([]estate.Answer[T], error) {
	chosen, err := f.chosenMembers(env)
	if err != nil {
		return nil, err
	}
	ctx, o, end := f.beginAsking(ctx, env, chosen, o)
	defer end()
	return estate.Ask(ctx, chosen, o, request), nil
}

// beginAsking adds the timeout to o, and a progress line if stderr is a terminal. An interrupt cancels the returned
// context, so the command prints the answers so far and reports the other members as not answering.
func (f *daemonFlags) beginAsking(ctx context.Context, env *cmdutil.Env, chosen []estate.Member, o estate.Options) (_ context.Context, _ estate.Options, end func()) {
	ctx, stop := signal.NotifyContext(ctx, syscall.SIGINT, syscall.SIGTERM)
	o.Timeout = f.members.timeout
	if cmdutil.IsTerminalWriter(env.Stderr) {
		o.Progress = func(done, total int) { showMemberProgress(env.Stderr, done, total) }
		o.Progress(0, len(chosen))
	}
	return ctx, o, func() {
		stop()
		chosen[0].Endpoints[0].HTTP.CloseIdleConnections() // all members share one client
	}
}

// showMemberProgress redraws the progress line, and clears it at the end.
func showMemberProgress(w io.Writer, done, total int) {
	line := "\r\x1b[K"
	if done < total {
		line += fmt.Sprintf("asked %d of %d queue managers", done, total)
	}
	fmt.Fprint(cmdutil.Raw(w), line)
}

// reportSilent prints a line for each member that did not answer, and returns an error with exit code 4 if there
// is one. reason explains a missing answer: pass Answer.Silence, or Answer.Failures if every host must answer.
func reportSilent[T any](env *cmdutil.Env, answers []estate.Answer[T], reason func(*estate.Answer[T]) string) error {
	var silent []string
	for i := range answers {
		if text := reason(&answers[i]); text != "" {
			silent = append(silent, answers[i].QMgr)
			fmt.Fprintln(env.Stderr, cmdutil.OneLine("no answer: "+answers[i].QMgr+": "+text))
		}
	}
	return silentError(silent, len(answers))
}

// maxNamed limits the queue managers listed in a command's final error. The lines before it list all of them.
const maxNamed = 20

func silentError(silent []string, total int) error {
	if len(silent) == 0 {
		return nil
	}
	return cmdutil.Unreachablef("no answer from %d of %s: %s", len(silent), wording.Count(total, "queue manager"), wording.List(silent, maxNamed))
}
