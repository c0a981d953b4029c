package httpapi

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/util/safejson"
)

// Limits of the bodies of requests.
const (
	maxBody        = 64 << 10
	maxLargeBody   = 8 << 20
	maxLargeBodies = 2 // decoded at the same time
)

func allowsLargeBody(r *http.Request) bool {
	return r.URL.Path == apitype.DryRunPath || r.URL.Path == "/api/v1/protect"
}

// limitBodies limits the size of each request's body.
func limitBodies(next http.Handler) http.Handler {
	usual, large := http.MaxBytesHandler(next, maxBody), http.MaxBytesHandler(next, maxLargeBody)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if allowsLargeBody(r) {
			large.ServeHTTP(w, r)
		} else {
			usual.ServeHTTP(w, r)
		}
	})
}

// decode passes the body of a request to read, unless decoding it would take too much memory.
func (a *api) decode(r *http.Request, read func(*json.Decoder) error) error {
	isSmall := r.ContentLength >= 0 && r.ContentLength <= maxBody
	if allowsLargeBody(r) && !isSmall {
		select {
		case a.decoding <- struct{}{}:
			defer func() { <-a.decoding }()
		case <-r.Context().Done():
			return r.Context().Err()
		}
	}
	body, err := io.ReadAll(r.Body)
	if long, ok := errors.AsType[*http.MaxBytesError](err); ok {
		return fmt.Errorf("the body is longer than %d bytes", long.Limit)
	}
	if err != nil {
		return err
	}
	if err := safejson.CheckEntries(body, apitype.MaxEntries); err != nil {
		return fmt.Errorf("%w; split the request", err)
	}
	return read(json.NewDecoder(bytes.NewReader(body)))
}

// unknownKeyIn returns the key that an error of package json names as unknown, or "".
func unknownKeyIn(text string) string {
	_, key, _ := strings.Cut(text, `json: unknown field "`)
	return strings.TrimSuffix(key, `"`)
}
