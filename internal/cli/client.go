package cli

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/config/datadir"
	"github.com/situationd/situationd/internal/config/httpconfig"
	"github.com/situationd/situationd/internal/peers/estate"
	"github.com/situationd/situationd/internal/util/account"
	"github.com/situationd/situationd/internal/util/safejson"
	"github.com/situationd/situationd/internal/util/wording"
)

// clientTimeout limits the time of one request to a daemon, and maxAnswer the size of its response.
const (
	clientTimeout = 10 * time.Second
	maxAnswer     = 64 << 20
	maxEntries    = 2_000_000 // see safejson.CheckEntries
)

// errTooLong is wrapped when a response exceeds maxAnswer.
var errTooLong = fmt.Errorf("longer than %d MiB", maxAnswer>>20)

// daemonFlags select the daemon that a command calls.
type daemonFlags struct {
	qmgr, url, data string
	config          string
	httpConfig      string
	offline         bool        // only for hold and release
	members         memberFlags // only for commands that call registerMembers
}

func (f *daemonFlags) register(cmd *cobra.Command) {
	f.registerWithoutConfig(cmd)
	f.registerConfig(cmd)
}

// registerWithoutConfig is register for a command whose own --config does more than select the daemon.
func (f *daemonFlags) registerWithoutConfig(cmd *cobra.Command) {
	cmd.Flags().Var(qmgrFlag{f}, "qmgr", "select the daemon by its queue manager (optional if only one daemon runs)")
	cmd.Flags().StringVar(&f.data, "data", "", "data directory (default SITUATIOND_DATA, else the system's directory)")
	cmd.PreRunE = func(cmd *cobra.Command, _ []string) error { return f.check(cmd) }
	cmd.Flags().StringVar(&f.url, "url", "", "address of the daemon, such as http://127.0.0.1:9420")
	cmd.Flags().StringVar(&f.httpConfig, "http-config", "", "`file` with the login and certificates for a daemon's port, in keys such as basic_auth and tls_config")
}

// daemonClient calls the API of one daemon.
type daemonClient struct {
	http *http.Client
	base string
	name string
	dir  string // the daemon's folder; "" with --url
	// named is set if --qmgr has chosen the daemon, which may then be one of another host.
	named bool
	// unverified is set for a server at --url until recognize has confirmed that it is a daemon.
	unverified bool
}

// find returns a client for the daemon that the flags select.
func (f *daemonFlags) find(env *cmdutil.Env) (*daemonClient, error) {
	if f.url != "" {
		if f.qmgr != "" {
			return nil, cmdutil.Usagef("--url and --qmgr both name the daemon; use one of them")
		}
		if !strings.HasPrefix(f.url, "http://") && !strings.HasPrefix(f.url, "https://") {
			return nil, cmdutil.Usagef("--url is an http or https address, not %q", f.url)
		}
		address, err := url.Parse(f.url)
		if err != nil || address.Host == "" {
			return nil, cmdutil.Usagef("--url is an address such as http://127.0.0.1:9420")
		}
		base := strings.TrimSuffix(address.String(), "/")
		client, _, err := f.portClient(env)
		if err != nil {
			return nil, err
		}
		client.Timeout = clientTimeout
		name := address.Redacted()
		if t, ok := client.Transport.(proxyNamer); ok && t.proxyOf(address) != "" {
			name += " (through the proxy " + t.proxyOf(address) + ")" // a proxy may also stay silent, or send a page
		}
		return &daemonClient{http: client, base: base, name: name, unverified: true}, nil
	}
	data, err := env.DaemonData(f.data)
	if err != nil {
		return nil, err
	}
	qmgr := f.qmgr
	if qmgr == "" {
		running, err := runningDaemons(data)
		if errors.Is(err, fs.ErrPermission) { // the commands that also work without a daemon end with 4 here
			return nil, cmdutil.Refusedf("%s", err)
		}
		switch {
		case err != nil:
			return nil, err
		case len(running) == 0:
			return nil, cmdutil.Unreachablef("no daemon runs under %s", data)
		case len(running) > 1:
			return nil, severalRun(running)
		}
		qmgr = running[0]
	}
	dir, err := datadir.DaemonDir(data, qmgr)
	if err != nil {
		return nil, cmdutil.Usagef("%w", err)
	}
	transport := &http.Transport{DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
		return datadir.DialSocket(ctx, datadir.SocketPath(dir))
	}}
	return &daemonClient{
		http: &http.Client{Timeout: clientTimeout, Transport: transport},
		base: "http://daemon", name: "of " + qmgr, dir: dir, named: len(f.members.qmgrs) > 0,
	}, nil
}

// neverAsGet refuses to follow the redirect of a POST, because the client would repeat it as a GET.
func neverAsGet(_ *http.Request, via []*http.Request) error {
	if via[0].Method != http.MethodGet || len(via) >= 10 {
		return http.ErrUseLastResponse
	}
	return nil
}

// recognize verifies that the server is a daemon, by requesting the name of its queue manager. Another
// server might answer with a page, or with JSON that looks like a daemon without queues.
func (c *daemonClient) recognize(ctx context.Context) error {
	c.unverified = false
	var status struct {
		QMgr string `json:"qmgr"`
	}
	err := c.get(ctx, "/api/v1/status?queue=+", &status) // matches no queue, so the response is short
	var ended *cmdutil.ExitError
	isDaemon := err == nil && status.QMgr != ""
	hasOwnExitCode := errors.As(err, &ended) && ended.Code != cmdutil.ExitFailed
	if isDaemon || hasOwnExitCode {
		return err
	}
	c.unverified = true
	reason := "the answer names no queue manager"
	if response := (*estate.StatusError)(nil); errors.As(err, &response) {
		reason = "it answers " + response.Text
	}
	return cmdutil.Unreachablef("%s is not the address of a daemon (see http: {listen} in the daemon's configuration file): %s", c.name, reason)
}

// get requests path and decodes the JSON response into value.
func (c *daemonClient) get(ctx context.Context, path string, value any) error {
	return c.ask(ctx, http.MethodGet, path, http.NoBody, value)
}

func (c *daemonClient) ask(ctx context.Context, method, path string, request io.Reader, value any) error {
	if c.unverified {
		if err := c.recognize(ctx); err != nil {
			return err
		}
	}
	req, err := http.NewRequestWithContext(ctx, method, c.base+path, request)
	if err != nil {
		return cmdutil.Usagef("%w", err)
	}
	answer, err := httpconfig.Do(c.http, req)
	if err != nil {
		return c.unreachable(err)
	}
	defer answer.Body.Close()
	body, err := io.ReadAll(io.LimitReader(answer.Body, maxAnswer+1))
	if err != nil {
		return c.unreachable(err)
	}
	if len(body) > maxAnswer {
		return cmdutil.Failedf("the answer of the daemon %s is %w", c.name, errTooLong)
	}
	if answer.StatusCode != http.StatusOK {
		problem := apitype.ReadFailure(body)
		if problem.Error == "" {
			problem.Error = wording.Plain(strings.TrimSpace(answer.Status), safejson.MaxText)
			if to, err := answer.Location(); err == nil {
				problem.Error += "; give --url " + to.Scheme + "://" + to.Host
			}
		}
		response := &estate.StatusError{Code: answer.StatusCode, Text: problem.Error, UnknownKey: problem.UnknownKey}
		switch answer.StatusCode {
		case http.StatusUnauthorized:
			return cmdutil.Refusedf("the daemon %s refuses: %w; write a user of the daemon's web configuration under basic_auth in a file, and pass that file with --http-config", c.name, response)
		case http.StatusForbidden, http.StatusConflict:
			return cmdutil.Refusedf("the daemon %s refuses: %w", c.name, response)
		case http.StatusServiceUnavailable:
			return cmdutil.Unreachablef("the daemon %s: %w", c.name, response)
		case http.StatusBadRequest:
			if flag := unknownFlag(response); flag != "" {
				return cmdutil.Failedf("the daemon %s has done nothing: %s", c.name, tooOldFor(flag))
			}
			if method == http.MethodPost {
				return cmdutil.Usagef("%w", response)
			}
		}
		return cmdutil.Failedf("the daemon %s: %w", c.name, response)
	}
	if err := c.decode(body, value); err != nil {
		return cmdutil.Failedf("unexpected answer of the daemon %s: %w", c.name, err)
	}
	return nil
}

// decode reads an answer. Only the daemon of this host may send texts of several lines, such as the fixes of doctor.
func (c *daemonClient) decode(body []byte, value any) error {
	if c.dir != "" {
		return json.Unmarshal(body, value)
	}
	return safejson.Decode(body, value, maxEntries)
}

// unknownFlag returns the name of the flag whose JSON field the daemon has rejected as unknown, or "".
func unknownFlag(response *estate.StatusError) string {
	return strings.ReplaceAll(response.UnknownKey, "_", "-")
}

// refuseIfTooOld returns an error for a daemon whose answers this release would misread.
func (c *daemonClient) refuseIfTooOld(p apitype.Protocol) error {
	if p.IsTooOld() {
		return cmdutil.Failedf("ask the daemon %s: %w", c.name, apitype.ErrOldDaemon)
	}
	return nil
}

func tooOldFor(flag string) string {
	return "its release does not know --" + flag + "; upgrade the daemon, or leave out the flag"
}

// isStatus reports whether err is a response with the given HTTP status.
func isStatus(err error, code int) bool { return estate.IsStatus(err, code) }

// within returns a copy of the client with another timeout.
func (c *daemonClient) within(timeout time.Duration) *daemonClient {
	patient, slow := *c.http, *c
	patient.Timeout = timeout
	slow.http = &patient
	return &slow
}

// post sends a request that changes something, and decodes the JSON response into value.
func (c *daemonClient) post(ctx context.Context, path string, request, value any) error {
	body, err := json.Marshal(request)
	if err != nil {
		return cmdutil.Failedf("%w", err)
	}
	return c.ask(ctx, http.MethodPost, path, bytes.NewReader(body), value)
}

// unreachable shortens the error of a failed request to one line. The error from net/http repeats the
// whole request.
func (c *daemonClient) unreachable(err error) error {
	var (
		request *url.Error
		op      *net.OpError
		proxy   proxyError
	)
	switch {
	case errors.As(err, &proxy):
		return cmdutil.Unreachablef("%w", proxy)
	case errors.As(err, &op):
		err = op.Err
	case errors.As(err, &request) && request.Timeout():
		err = fmt.Errorf("no answer within %v", c.http.Timeout)
	case errors.As(err, &request):
		err = request.Err
	}
	if errors.Is(err, fs.ErrPermission) {
		return cmdutil.Refusedf("the daemon %s: %w%s", c.name, err, groupHint(c.dir))
	}
	if _, missing := os.Stat(c.dir); c.named && errors.Is(missing, fs.ErrNotExist) {
		err = fmt.Errorf("%w; the daemon has no directory on this host, so run the command on its host, or use --url instead of --qmgr", err)
	}
	return cmdutil.Unreachablef("the daemon %s does not answer: %w", c.name, err)
}

// groupHint returns a hint about the group whose members may use a daemon's socket. That is the group
// of dir, or of its nearest accessible parent.
func groupHint(dir string) string {
	for ; dir != "" && dir != "/" && dir != "."; dir = filepath.Dir(dir) {
		info, err := os.Stat(dir)
		if err != nil {
			continue
		}
		owner, ok := info.Sys().(*syscall.Stat_t)
		if !ok || owner.Gid == 0 {
			return ""
		}
		group := account.GroupName(strconv.Itoa(int(owner.Gid)))
		return "; members of the group " + group + " have access; join it with: usermod -aG " + group + " " + person()
	}
	return ""
}

// checkFormat validates the flag -o of a command that prints a list.
func checkFormat(verb, format string) error {
	switch format {
	case "table", "json", "jsonl":
		return nil
	default:
		return cmdutil.Usagef("%s: -o is table, json or jsonl, not %q", verb, format)
	}
}

func writeJSON(w io.Writer, value any) error {
	encoder := json.NewEncoder(w)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", "  ")
	return encoder.Encode(value)
}

func writeJSONLine(w io.Writer, value any) error {
	encoder := json.NewEncoder(w)
	encoder.SetEscapeHTML(false)
	if err := encoder.Encode(value); err != nil {
		return fmt.Errorf("write: %w", err)
	}
	return nil
}
