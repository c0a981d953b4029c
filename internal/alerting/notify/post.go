package notify

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"mime"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/internal/util/redact"
)

// maxFailedPosts ends the search for the alerts that make a batch fail. The next attempt goes on with the others.
const maxFailedPosts = 8

// verdict is the outcome of a post.
type verdict int

const (
	accepted verdict = iota
	failed           // any other alert would fail too
	refused          // the alerts may be the cause, as behind a firewall that reads them; they are posted again
	rejected         // Alertmanager finds an alert invalid, so it is not posted again
	tooLarge
)

// verdictOf judges an answer that is an error. Alertmanager's own 400 is JSON, unlike that of a TLS port or a proxy.
func verdictOf(resp *http.Response) verdict {
	mediaType, _, _ := mime.ParseMediaType(resp.Header.Get("Content-Type")) // a malformed type is not JSON
	switch status := resp.StatusCode; {
	case status == http.StatusRequestEntityTooLarge:
		return tooLarge
	case status == http.StatusUnprocessableEntity, status == http.StatusBadRequest && mediaType == "application/json":
		return rejected
	case status < http.StatusBadRequest, status == http.StatusUnauthorized, status == http.StatusTooManyRequests:
		return failed
	}
	return refused
}

// send posts a batch, and returns the alerts that must be posted again. It splits a batch that is too large.
func (s *sender) send(ctx context.Context, batch []apiAlert) (unsent []apiAlert) {
	v, err := s.post(ctx, batch)
	switch {
	case v == accepted, v == failed, len(batch) == 1:
		return s.record(batch, v, err)
	case v != tooLarge:
		return s.sendEach(ctx, batch)
	}
	half := len(batch) / 2
	unsent = s.send(ctx, batch[:half])
	if s.isUnreachable(unsent) {
		return slices.Concat(unsent, batch[half:])
	}
	return slices.Concat(unsent, s.send(ctx, batch[half:]))
}

// isUnreachable reports whether some of the unsent alerts have not failed for their own sake.
func (s *sender) isUnreachable(unsent []apiAlert) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.ContainsFunc(unsent, func(a apiAlert) bool { return s.refused[a.id] == "" })
}

// sendEach posts each alert alone, to find those that have made their batch fail. It returns the untried ones first.
func (s *sender) sendEach(ctx context.Context, batch []apiAlert) (unsent []apiAlert) {
	for i := range batch {
		v, err := s.post(ctx, batch[i:i+1])
		unsent = append(unsent, s.record(batch[i:i+1], v, err)...)
		if v == failed {
			return slices.Concat(batch[i:], unsent[:len(unsent)-1])
		}
		if len(unsent) == maxFailedPosts {
			return slices.Concat(batch[i+1:], unsent)
		}
	}
	return unsent
}

// record counts and logs the verdict on a post, and returns the alerts that must be posted again.
func (s *sender) record(batch []apiAlert, v verdict, err error) (unsent []apiAlert) {
	first := &batch[0] // the only one, unless the post is accepted or has failed
	switch v {
	case accepted:
	case failed, refused:
		s.log.Warn("alerts not delivered", "alertmanager", s.name, "alerts", len(batch), "alertname", first.Labels[nameLabel], "error", err)
	default:
		s.log.Error("alert refused", "alertmanager", s.name, "alertname", first.Labels[nameLabel], "error", err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if v == accepted {
		s.stats.Sent += uint64(len(batch))
		for i := range batch {
			delete(s.refused, batch[i].id)
		}
		if len(s.refused) == 0 {
			s.stats.Err = ""
		}
		return nil
	}
	s.stats.Err = err.Error()
	hasExpired := first.resolved && time.Since(first.EndsAt) > resendsUntilExpiry*resendEvery // Alertmanager has ended it by itself
	switch {
	case v == failed:
		s.stats.Errors++
		return batch
	case v == refused && !hasExpired:
		s.stats.Errors++
		s.refused[first.id] = first.Labels[nameLabel]
		return batch
	case first.resolved:
		delete(s.refused, first.id)
	default:
		s.refused[first.id] = first.Labels[nameLabel]
	}
	s.stats.Rejected++
	return nil
}

// post posts a batch. If the answer shows that its times were wrong, the Alertmanager may have taken the
// alerts for expired, or ignored their resolutions, so post repeats it.
func (s *sender) post(ctx context.Context, batch []apiAlert) (v verdict, err error) {
	offset, lead := s.clockOffset(), s.lead
	v, err = s.postOnce(ctx, batch)
	endsTooLate := s.lead.exceeds(lead) && slices.ContainsFunc(batch, func(a apiAlert) bool { return a.resolved })
	if err == nil && (s.clockOffset() != offset || endsTooLate) {
		return s.postOnce(ctx, batch)
	}
	return v, err
}

func (s *sender) postOnce(ctx context.Context, batch []apiAlert) (v verdict, err error) {
	defer func() { err = redact.Error(err, s.url) }()
	ctx, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()
	body, err := json.Marshal(s.clockOffset().correct(batch, s.lead))
	if err != nil {
		return failed, err
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, s.url, bytes.NewReader(body))
	if err != nil {
		return failed, err
	}
	req.Header.Set("Content-Type", "application/json")
	start := time.Now()
	resp, err := s.client.Do(req)
	if err != nil {
		return failed, err
	}
	defer resp.Body.Close()
	answer, err := io.ReadAll(io.LimitReader(resp.Body, 1024))
	s.updateStats(func(st *ManagerStats) {
		st.Latency = time.Since(start)
		st.ClockOffset = st.ClockOffset.After(resp.Header, time.Now())
	})
	s.lead = s.lead.after(resp.Header, time.Now(), s.clockOffset())
	problem := checkAlertsAccepted(resp)
	switch detail := strings.TrimSpace(strings.ToValidUTF8(string(answer), "?")); {
	case problem == nil:
		return accepted, nil
	case err != nil:
		return verdictOf(resp), fmt.Errorf("%w: %w", problem, err)
	case detail == "" || resp.StatusCode/100 < 4: // the body of a page adds nothing to the error
		return verdictOf(resp), problem
	default:
		return verdictOf(resp), fmt.Errorf("%w: %s", problem, detail)
	}
}
