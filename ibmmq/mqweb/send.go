package mqweb

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"

	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// send posts one command and reads the reply.
func (r *Runner) send(ctx context.Context, noun string, body map[string]any) (mqsc.Result, error) {
	text, err := json.Marshal(body)
	if err != nil {
		return mqsc.Result{}, err
	}
	ctx, cancel := context.WithTimeout(ctx, r.opt.Timeout)
	defer cancel()
	for _, version := range r.versionsToTry() {
		res, err := r.post(ctx, version, noun, text)
		if !isUnknownAPIVersion(err) {
			var httpErr *httpError
			if err == nil || (errors.As(err, &httpErr) && httpErr.id != "") {
				r.rememberVersion(version)
			}
			return res, err
		}
		if version == versions[len(versions)-1] || r.pinned {
			return res, r.noAPIError(err)
		}
	}
	return mqsc.Result{}, r.errorf(mqi.MQRC_UNEXPECTED_ERROR, "no version of the API was tried")
}

func (r *Runner) versionsToTry() []int {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.version != 0 {
		return []int{r.version}
	}
	return versions
}

func (r *Runner) rememberVersion(version int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.version = version
}

func (r *Runner) post(ctx context.Context, version int, noun string, body []byte) (res mqsc.Result, err error) {
	address := fmt.Sprintf("%s/v%d/admin/action/qmgr/%s/mqsc", r.base, version, escape(r.opt.QMgr))
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, address, bytes.NewReader(body))
	if err != nil {
		return res, err
	}
	req.Header.Set("Content-Type", "application/json;charset=UTF-8")
	req.Header.Set("Accept", "application/json")
	req.Header.Set("Accept-Language", "en-US")
	req.Header.Set("ibm-mq-rest-csrf-token", "situationd") // any value will do: the header proves that no web page sent the request
	if r.opt.Gateway != "" {
		req.Header.Set("ibm-mq-rest-gateway-qmgr", r.opt.Gateway)
	}
	resp, err := r.client.Do(req)
	if err != nil {
		return res, r.transportError(ctx, err)
	}
	defer func() { _ = resp.Body.Close() }()
	limited := &io.LimitedReader{R: resp.Body, N: maxReply}
	reply, err := newReplyReader(limited, noun).read()
	switch {
	case err != nil && limited.N <= 0:
		return res, r.errorf(mqi.MQRC_MSG_TOO_BIG_FOR_Q, "the answer is longer than %d MiB; watch fewer queues", maxReply>>20)
	case resp.StatusCode != http.StatusOK || reply.errors != nil:
		return res, r.responseError(resp, &reply)
	case ctx.Err() != nil:
		return res, r.transportError(ctx, ctx.Err())
	case isHTML(resp):
		return res, r.htmlPageError(resp)
	case err != nil:
		return res, r.errorf(mqi.MQRC_CONNECTION_BROKEN, "the answer is truncated or is not JSON: %v", err)
	case !reply.isCommand:
		return res, r.errorf(mqi.MQRC_UNEXPECTED_ERROR, "the answer has no commandResponse: a program other than mqweb listens at %s", r.opt.URL)
	}
	return reply.result, nil
}

// escape encodes a name as a path segment. IBM's manual requires dots to be encoded too.
func escape(name string) string {
	return strings.ReplaceAll(url.PathEscape(name), ".", "%2E")
}
