package mqweb

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"path"
	"regexp"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/common/config"

	"github.com/situationd/situationd/ibmmq"
	"github.com/situationd/situationd/internal/config/httpconfig"
	"github.com/situationd/situationd/internal/util/redact"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
)

const (
	// defaultTimeout is a little more than mqweb itself waits for a queue manager.
	defaultTimeout = 35 * time.Second
	// maxReply bounds the answer to one command. A queue with all attributes has about
	// 1,500 bytes, so this is enough for more than 80,000 queues.
	maxReply = 128 << 20
	// maxParallel is how many commands of one sample are in flight at once. The command server runs them
	// one by one, so more would only wait there.
	maxParallel = 3
	// maxTextOnly limits the cache of DISPLAY commands that only work as text.
	maxTextOnly = 256
)

// Options configure a Runner.
type Options struct {
	// URL is the address of the mqweb server, such as https://host:9443. It may have a proxy's path
	// prefix, and may end in /ibmmq/rest/v2 to select an API version.
	URL  string
	QMgr string
	// Gateway is the queue manager through which the mqweb server reaches QMgr; blank if
	// both are on the same host.
	Gateway string
	// HTTP has the user and password, certificates, and proxies.
	HTTP config.HTTPClientConfig
	// Timeout is the time limit of one command, 0 for 35 seconds.
	Timeout time.Duration
}

// Runner runs MQSC commands through the REST API. It is safe for concurrent use.
type Runner struct {
	opt    Options
	client *http.Client
	base   string // the URL up to and including /ibmmq/rest
	prefix string // the path before /ibmmq, if the address has one

	mu       sync.Mutex
	version  int             // API version; 0 until it is known
	pinned   bool            // the URL selects the version
	textOnly map[string]bool // displays that only work as text
}

// versions lists the API versions, newest first.
var versions = []int{3, 2, 1}

var restPath = regexp.MustCompile(`^(.*?)/ibmmq(?:/rest(?:/v([1-3]))?)?$`)

// New makes a Runner. Nothing is sent before Run.
func New(o Options) (*Runner, error) {
	u, err := url.Parse(o.URL)
	isHTTP := err == nil && (u.Scheme == "https" || u.Scheme == "http")
	if !isHTTP || u.Host == "" {
		return nil, fmt.Errorf("mqweb: %q is not a URL; write https://HOST:9443", redact.Address(o.URL))
	}
	r := &Runner{opt: o, textOnly: map[string]bool{}}
	r.prefix = strings.TrimSuffix(path.Clean("/"+u.Path), "/")
	if m := restPath.FindStringSubmatch(r.prefix); m != nil {
		r.prefix = m[1]
		if m[2] != "" {
			r.version, r.pinned = int(m[2][0]-'0'), true
		}
	} else if strings.Contains(r.prefix, "/ibmmq/") {
		return nil, fmt.Errorf("mqweb: the address %s must not include a resource path; write %s://%s", redact.Address(o.URL), u.Scheme, u.Host)
	}
	r.base = u.Scheme + "://" + u.Host + r.prefix + "/ibmmq/rest"
	if o.Timeout <= 0 {
		r.opt.Timeout = defaultTimeout
	}
	if err := o.HTTP.Validate(); err != nil {
		return nil, fmt.Errorf("mqweb: %w", err)
	}
	// Disable HTTP/2: it reports a refused certificate only as "could not be established".
	if r.client, err = httpconfig.NewClient(o.HTTP, "mqweb", config.WithHTTP2Disabled()); err != nil {
		return nil, fmt.Errorf("mqweb: %w", err)
	}
	// A redirect leads to a login page, never to the API.
	r.client.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	return r, nil
}

// Close closes the connections.
func (r *Runner) Close(context.Context) error {
	r.client.CloseIdleConnections()
	return nil
}

// Abilities returns none, because mqweb only runs commands.
func (*Runner) Abilities() ibmmq.Abilities { return ibmmq.Abilities{} }

// Run implements ibmmq.Runner. Consecutive DISPLAY commands run in parallel. Any other command
// waits for the commands before it.
func (r *Runner) Run(ctx context.Context, cmds []*mqsc.Command) ([]mqsc.Result, error) {
	results := make([]mqsc.Result, 0, len(cmds))
	for len(cmds) > 0 {
		n := 0
		for n < len(cmds) && cmds[n].Verb == "DISPLAY" {
			n++
		}
		n = max(n, 1)
		got, err := r.runParallel(ctx, cmds[:n])
		results = append(results, got...)
		if err != nil {
			return results, err
		}
		cmds = cmds[n:]
	}
	return results, nil
}

// runParallel runs commands in parallel and returns their results up to the first error.
func (r *Runner) runParallel(ctx context.Context, cmds []*mqsc.Command) ([]mqsc.Result, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	results, errs := make([]mqsc.Result, len(cmds)), make([]error, len(cmds))
	runAt := func(i int) {
		results[i], errs[i] = r.runOne(ctx, cmds[i])
		if errs[i] != nil {
			cancel() // the others would fail as well
		}
	}
	runAt(0) // runs alone: it finds the API version and checks that the server answers
	var wg sync.WaitGroup
	next := make(chan int)
	for range min(maxParallel, len(cmds)-1) {
		wg.Go(func() {
			for i := range next {
				runAt(i)
			}
		})
	}
	for i := 1; i < len(cmds); i++ {
		next <- i
	}
	close(next)
	wg.Wait()
	for i := range errs {
		if errs[i] != nil {
			return results[:i], rootCause(errs)
		}
	}
	return results, nil
}

// rootCause returns the error that caused the other commands to be cancelled.
func rootCause(errs []error) error {
	var found error
	for _, err := range errs {
		if err != nil && (found == nil || mqi.ReasonOf(found) == mqi.MQRC_CALL_INTERRUPTED) {
			found = err
		}
	}
	return found
}

// runOne runs one command.
func (r *Runner) runOne(ctx context.Context, cmd *mqsc.Command) (mqsc.Result, error) {
	key := cmd.Noun + " " + strings.Join(cmd.Show, " ")
	if cmd.Verb != "DISPLAY" || cmd.Absent != "" {
		res, err := r.sendAsText(ctx, cmd)
		return forbiddenAsResult(res, err)
	}
	if r.isTextOnly(key) {
		return r.sendAsText(ctx, cmd)
	}
	res, err := r.send(ctx, cmd.Noun, jsonCommand(cmd))
	var httpErr *httpError
	if !errors.As(err, &httpErr) || httpErr.status != http.StatusBadRequest {
		return res, err
	}
	// Releases before 9.1.3 do not accept JSON commands, and later ones refuse some attributes in JSON.
	if res, err = r.sendAsText(ctx, cmd); err == nil {
		r.mu.Lock()
		defer r.mu.Unlock()
		if len(r.textOnly) < maxTextOnly {
			r.textOnly[key] = true
		}
	}
	return res, err
}

func (r *Runner) isTextOnly(key string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.textOnly[key]
}

func (r *Runner) sendAsText(ctx context.Context, cmd *mqsc.Command) (mqsc.Result, error) {
	text := cmd.Text
	if text == "" {
		text = cmd.String()
	}
	if strings.ContainsAny(text, "\r\n") {
		return mqsc.Result{}, fmt.Errorf("mqsc %q: a command must not contain line breaks", text)
	}
	return r.send(ctx, cmd.Noun, map[string]any{"type": "runCommand", "parameters": map[string]any{"command": text}})
}
