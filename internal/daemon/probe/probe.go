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
	"github.com/situationd/situationd/situations/sample"
)

// maxBody limits how much of a response body is read. The body is read only to detect a truncated response.
const maxBody = 64 << 10

// result is the latest outcome of a probe.
type result struct {
	sample.ProbeResult
	items []item // items that the program printed; unless it is OK, the previous items
	took  time.Duration
	at    time.Time // when it was stored
}

func newResult(err error, items []item, took time.Duration) *result {
	if err != nil {
		return &result{Reason: err.Error(), took: took}
	}
	return &result{OK: true, items: items, took: took}
}

// endTime covers the end of a program that is killed.
const endTime = 10 * time.Second

// asOf returns the result, or an unknown one if the next is overdue. The check of a program and its run each have the timeout.
func (r *result) asOf(now time.Time, p *rule.Probe) *result {
	if r.Unknown || now.Sub(r.at) <= p.Every+2*p.Timeout+endTime {
		return r
	}
	return &result{Unknown: true, Reason: "its next result is overdue", items: r.items}
}

// make runs a probe once. The result is unknown if its program may not run, because that says nothing about the application.
func (m *Meter) make(ctx context.Context, p *rule.Probe) *result {
	if len(p.Command) > 0 {
		if _, err := m.opt.Programs.Allowed(ctx, p.Command[0], p.Timeout); err != nil {
			return &result{Unknown: true, Reason: err.Error()}
		}
	}
	began := time.Now()
	var (
		items []item
		err   error
	)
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
		return fmt.Errorf("%s answers %s and redirects to %s; a probe follows no redirects", address, answer.Status, to)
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
