package probe

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"time"

	"github.com/situationd/situationd/internal/config/httpconfig"
	"github.com/situationd/situationd/internal/util/redact"
	"github.com/situationd/situationd/situations/rule"
)

// maxBody limits how much of a response body is read. The body is read only to detect a truncated response.
const maxBody = 64 << 10

// result is the latest outcome of a probe.
type result struct {
	ok     bool
	reason string // why the probe failed
	items  []item // items that the program printed; after a failure, the previous items
	took   time.Duration
}

func newResult(err error, items []item, took time.Duration) *result {
	if err != nil {
		return &result{reason: err.Error(), took: took}
	}
	return &result{ok: true, items: items, took: took}
}

// make runs a probe once. It returns nil if the probe could not run, or if its result is already stored.
func (m *Meter) make(ctx context.Context, p *rule.Probe) *result {
	began := time.Now()
	var (
		items []item
		err   error
	)
	if len(p.Command) > 0 {
		if _, err := m.opt.Programs.Allowed(p.Command[0]); err != nil {
			m.refused(p, err)
			return nil
		}
	}
	if p.Items == "stream" {
		err := m.stream(ctx, p)
		return newResult(err, nil, time.Since(began))
	}
	limited, cancel := context.WithTimeout(ctx, p.Timeout)
	defer cancel()
	switch {
	case p.HTTP != "":
		err = redact.Error(get(limited, p.HTTP), p.HTTP)
	case p.TCP != "":
		err = connect(limited, p.TCP)
	case p.Items != "":
		items, err = m.once(ctx, p)
	default:
		err = m.run(ctx, p, p.Timeout, nil)
	}
	if errors.Is(err, context.DeadlineExceeded) {
		err = fmt.Errorf("no answer within %s", p.Timeout)
	}
	return newResult(err, items, time.Since(began))
}

// get requests an address over a new connection, as a new client would. It follows no redirects, because
// a login page must not count as healthy.
func get(ctx context.Context, address string) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, address, http.NoBody)
	if err != nil {
		return err
	}
	req.Header.Set("User-Agent", "situationd")
	req.Header.Set("Accept", "*/*")
	client := http.Client{
		Transport:     httpconfig.DirectOrProxy(http.ProxyFromEnvironment),
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
	answer, err := client.Do(req)
	if err != nil {
		return err
	}
	defer answer.Body.Close()
	if _, err := io.Copy(io.Discard, io.LimitReader(answer.Body, maxBody)); err != nil {
		return err
	}
	if to, err := answer.Location(); err == nil && answer.StatusCode/100 == 3 {
		return fmt.Errorf("%s answers %s, to %s; a probe follows no redirects", address, answer.Status, to)
	}
	if answer.StatusCode < 200 || answer.StatusCode > 299 {
		return fmt.Errorf("%s answers %s", address, answer.Status)
	}
	return nil
}

func connect(ctx context.Context, address string) error {
	var dialer net.Dialer
	conn, err := dialer.DialContext(ctx, "tcp", address)
	if err != nil {
		return err
	}
	return conn.Close()
}

// refused logs once why a program may not be run.
func (m *Meter) refused(p *rule.Probe, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if text := err.Error(); m.refusals[p.Name] != text {
		m.refusals[p.Name] = text
		m.opt.Logger.Warn("a probe cannot run", "probe", p.Name, "reason", text)
	}
}
