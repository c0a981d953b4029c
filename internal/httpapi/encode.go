package httpapi

import (
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/situationd/situationd/internal/apitype"
)

var answerOptions = jsonv2.JoinOptions(json.DefaultOptionsV1(), jsonv2.FormatNilSliceAsNull(false), jsonv2.FormatNilMapAsNull(false),
	jsonv2.WithMarshalers(jsonv2.MarshalToFunc(func(out *jsontext.Encoder, t time.Time) error {
		return out.WriteToken(jsontext.String(t.UTC().Format(time.RFC3339Nano)))
	})))

// Encode writes an answer as one line of JSON. Its times are in UTC, and its empty lists and maps are not null.
func Encode(w io.Writer, value any) error {
	text, err := jsonv2.Marshal(value, answerOptions)
	if err == nil {
		_, err = w.Write(append(text, '\n'))
	}
	return err
}

// ListOrNull is a list that Encode writes as null if it is nil, because its content is unknown.
type ListOrNull[T any] []T

// MarshalJSONTo implements [jsonv2.MarshalerTo].
func (l ListOrNull[T]) MarshalJSONTo(out *jsontext.Encoder) error {
	return orNull(out, []T(l), l == nil)
}

// MapOrNull is like ListOrNull for a map.
type MapOrNull map[string]any

// MarshalJSONTo implements [jsonv2.MarshalerTo].
func (m MapOrNull) MarshalJSONTo(out *jsontext.Encoder) error {
	return orNull(out, map[string]any(m), m == nil)
}

func orNull(out *jsontext.Encoder, value any, isNull bool) error {
	if isNull {
		return out.WriteToken(jsontext.Null)
	}
	return jsonv2.MarshalEncode(out, value)
}

// errorsAsJSON turns the plain errors of net/http and of the login into a Failure, on the routes of the API.
func errorsAsJSON(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path, "/api/") {
			w = &failureWriter{ResponseWriter: w}
		}
		next.ServeHTTP(w, r)
	})
}

type failureWriter struct {
	http.ResponseWriter
	code int // of a plain error, or 0
}

func (w *failureWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

func (w *failureWriter) WriteHeader(code int) {
	if code >= http.StatusBadRequest && strings.HasPrefix(w.Header().Get("Content-Type"), "text/plain") {
		w.code = code
		w.Header().Set("Content-Type", "application/json")
	}
	w.ResponseWriter.WriteHeader(code)
}

// Write expects a plain error in one piece, as http.Error writes it.
func (w *failureWriter) Write(text []byte) (int, error) {
	var reason string
	switch w.code {
	case 0:
		return w.ResponseWriter.Write(text)
	case http.StatusUnauthorized:
		reason = "401 Unauthorized: the login is missing or wrong"
	case http.StatusNotFound:
		reason = "there is no such route; /api/v1/openapi.json lists the routes"
	case http.StatusMethodNotAllowed:
		reason = "this route does not accept that method; use " + w.Header().Get("Allow")
	default:
		reason = strings.TrimSpace(string(text))
	}
	return len(text), Encode(w.ResponseWriter, apitype.Failure{Error: reason})
}
