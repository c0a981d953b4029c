package cli

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/config/httpconfig"
	"github.com/situationd/situationd/internal/util/wording"
)

// maxVerdict limits the size of the response that probe reads.
const maxVerdict = 4096

func newHealthcheckCommand(env *cmdutil.Env) *cobra.Command {
	var (
		which   daemonFlags
		ready   bool
		timeout time.Duration
	)
	cmd := &cobra.Command{
		Use:   "healthcheck [--ready] [--qmgr QM | --url URL]",
		Short: "Check that the daemon is alive, for container probes",
		Long: "healthcheck requests /-/healthy, and exits with 0 if the daemon answers. With --ready, the daemon must\n" +
			"also have loaded its rules and sampled its queue manager once. A daemon beside a standby queue manager\n" +
			"passes both checks without a sample.",
		Example: "  situationd healthcheck\n" +
			"  situationd healthcheck --ready --url http://127.0.0.1:9420",
		Args: cmdutil.Exactly(0),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if timeout <= 0 {
				return cmdutil.Usagef("healthcheck: --timeout must be more than 0, not %s", timeout)
			}
			client, err := which.find(env)
			if err != nil {
				return err
			}
			path := "/-/healthy"
			if ready {
				path = "/-/ready"
			}
			verdict, err := client.within(timeout).probe(cmd.Context(), path)
			if err != nil {
				return err
			}
			_, err = fmt.Fprintln(env.Stdout, verdict)
			return err
		},
	}
	which.register(cmd)
	cmd.Flags().BoolVar(&ready, "ready", false, "check that the daemon is ready, not only alive (requests /-/ready)")
	cmd.Flags().DurationVar(&timeout, "timeout", 5*time.Second, "how long to wait for the answer")
	return cmd
}

// probe requests the daemon's health or readiness, which is one line of text.
func (c *daemonClient) probe(ctx context.Context, path string) (string, error) {
	text, code, err := c.text(ctx, http.MethodGet, path, maxVerdict)
	verdict := strings.TrimSpace(text)
	switch {
	case err != nil:
		return "", err
	case code == http.StatusUnauthorized:
		return "", cmdutil.Refusedf("the daemon %s requires a login; use its socket, without --url", c.name)
	case !strings.HasPrefix(verdict, wording.DaemonIs):
		return "", cmdutil.Unreachablef("%s is not the address of a daemon; it answers %d %s", c.name, code, http.StatusText(code))
	case code != http.StatusOK:
		return "", cmdutil.Failedf("%s", verdict)
	}
	return verdict, nil
}

// text sends a request, and returns at most limit bytes of the plain-text response.
func (c *daemonClient) text(ctx context.Context, method, path string, limit int64) (text string, code int, err error) {
	return c.send(ctx, method, path, http.NoBody, limit)
}

// send is like text, for a request with a body.
func (c *daemonClient) send(ctx context.Context, method, path string, request io.Reader, limit int64) (text string, code int, err error) {
	req, err := http.NewRequestWithContext(ctx, method, c.base+path, request)
	if err != nil {
		return "", 0, cmdutil.Usagef("%w", err)
	}
	answer, err := httpconfig.Do(c.http, req)
	if err != nil {
		return "", 0, c.unreachable(err)
	}
	defer answer.Body.Close()
	body, err := io.ReadAll(io.LimitReader(answer.Body, limit))
	if err != nil {
		return "", 0, c.unreachable(err)
	}
	return string(body), answer.StatusCode, nil
}
