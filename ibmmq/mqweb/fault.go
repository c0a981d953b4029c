package mqweb

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"mime"
	"net"
	"net/http"
	"net/url"
	"strings"

	"github.com/situationd/situationd/internal/util/redact"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/mqengine/pcf"
)

// Identifiers of the server's messages.
const (
	idNoToken    = "MQWB0100E"
	idWrongToken = "MQWB0101E"
	idNoRole     = "MQWB0108E"
)

// httpError is an answer with a status other than 200.
type httpError struct {
	err    *mqi.Error
	status int
	id     string // MQWB0009E; blank without an error object
}

func (e *httpError) Error() string { return e.err.Error() }
func (e *httpError) Unwrap() error { return e.err }

func (r *Runner) errorf(reason mqi.Reason, format string, args ...any) *mqi.Error {
	return mqi.Errorf("mqweb", r.opt.QMgr, reason, "%s", redact.Echo(fmt.Sprintf(format, args...), r.opt.URL))
}

// transportError explains why there is no answer.
func (r *Runner) transportError(ctx context.Context, err error) error {
	var (
		urlErr       *url.Error
		authorityErr x509.UnknownAuthorityError
		hostErr      x509.HostnameError
		invalidErr   x509.CertificateInvalidError
		recordErr    tls.RecordHeaderError
		opErr        *net.OpError
		dnsErr       *net.DNSError
	)
	if errors.As(err, &urlErr) {
		err = urlErr.Err
	}
	address := r.opt.URL
	switch {
	case errors.Is(ctx.Err(), context.Canceled):
		return &mqi.Error{CompCode: mqi.MQCC_FAILED, Reason: mqi.MQRC_CALL_INTERRUPTED, Op: "mqweb", Object: r.opt.QMgr}
	case ctx.Err() != nil || isTimeout(err):
		return r.errorf(mqi.MQRC_NO_MSG_AVAILABLE, "%s did not answer within %v", address, r.opt.Timeout)
	case errors.As(err, &authorityErr):
		return r.errorf(mqi.MQRC_SSL_INITIALIZATION_ERROR, "the certificate of %s is signed by an authority that is not trusted; name it in tls_config.ca_file", address)
	case errors.As(err, &hostErr), errors.As(err, &invalidErr):
		return r.errorf(mqi.MQRC_SSL_INITIALIZATION_ERROR, "the certificate of %s is not valid: %v", address, err)
	case errors.As(err, &opErr) && opErr.Op == "remote error": // a TLS alert
		return r.errorf(mqi.MQRC_SSL_INITIALIZATION_ERROR, "%s refuses the connection: %v; check cert_file and key_file in tls_config", address, err)
	case errors.As(err, &recordErr), strings.Contains(err.Error(), "server gave HTTP response to HTTPS client"):
		return r.errorf(mqi.MQRC_SSL_INITIALIZATION_ERROR, "%s does not speak TLS; use http:// if that is intended", address)
	case errors.As(err, &dnsErr):
		return r.errorf(mqi.MQRC_HOST_NOT_AVAILABLE, "there is no host %s", dnsErr.Name)
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		return r.errorf(mqi.MQRC_CONNECTION_BROKEN, "%s closed the connection without an answer", address)
	}
	return r.errorf(mqi.MQRC_HOST_NOT_AVAILABLE, "%s cannot be reached: %v", address, err)
}

// responseError explains an answer with a status other than 200, or with an error object.
func (r *Runner) responseError(resp *http.Response, reply *reply) error {
	e := &httpError{status: resp.StatusCode}
	detail := ""
	if len(reply.errors) > 0 {
		first := reply.errors[0]
		e.id, detail = first.id(), first.Message
		if first.Reason != 0 {
			e.err = r.errorf(mqi.Reason(first.Reason), "%s", detail)
			return e
		}
	}
	if detail == "" {
		if isHTML(resp) && resp.StatusCode != http.StatusNotFound {
			return r.htmlPageError(resp)
		}
		detail = "HTTP status " + resp.Status
	}
	switch status := resp.StatusCode; {
	case e.id == idNoToken || e.id == idWrongToken: // the status is 400, 401 or 403, depending on the release
		e.err = r.errorf(mqi.MQRC_NOT_AUTHORIZED, "%s; the header ibm-mq-rest-csrf-token was sent, so a proxy has removed it", detail)
	case status == http.StatusUnauthorized:
		e.err = r.errorf(mqi.MQRC_NOT_AUTHORIZED, "%s does not accept %s: %s", r.opt.URL, r.identity(), detail)
	case status == http.StatusForbidden:
		if e.id == idNoRole {
			detail += "; give " + r.identity() + " the role MQWebAdminRO to watch, or MQWebUser with authorities to act"
		}
		e.err = r.errorf(mqi.MQRC_NOT_AUTHORIZED, "%s", detail)
	case status == http.StatusServiceUnavailable, status == http.StatusBadGateway, status == http.StatusGatewayTimeout:
		reason := mqi.MQRC_Q_MGR_NOT_AVAILABLE
		if e.id == "" { // a proxy has answered, which knows nothing of the queue manager
			reason = mqi.MQRC_HOST_NOT_AVAILABLE
		}
		e.err = r.errorf(reason, "the queue manager or its mqweb server is not running: %s", detail)
	case status == http.StatusProxyAuthRequired:
		e.err = r.errorf(mqi.MQRC_NOT_AUTHORIZED, "the proxy requires a login: %s", detail)
	default:
		if location := resp.Header.Get("Location"); location != "" {
			detail += ", leads to " + location + ": a login page is in front of the API"
		}
		e.err = r.errorf(mqi.MQRC_UNEXPECTED_ERROR, "%s", detail)
	}
	return e
}

// forbiddenAsResult converts an HTTP 403 for a change into a failed result. The server did not forward the
// command, because the user's role is read-only.
func forbiddenAsResult(res mqsc.Result, err error) (mqsc.Result, error) {
	var e *httpError
	if !errors.As(err, &e) || e.status != http.StatusForbidden || e.id == "" || e.id == idNoToken || e.id == idWrongToken {
		return res, err
	}
	id := pcf.MessageOf(mqi.MQRC_NOT_AUTHORIZED)
	return mqsc.Result{Failed: true, Responses: []mqsc.Response{{ID: id, Text: mqi.AMQ(id) + " " + e.err.Detail}}}, nil
}

// identity names the credentials of the requests, for error messages.
func (r *Runner) identity() string {
	switch {
	case r.opt.HTTP.BasicAuth != nil:
		return "user " + r.opt.HTTP.BasicAuth.Username + " and the password"
	case r.opt.HTTP.TLSConfig.CertFile != "":
		return "the certificate " + r.opt.HTTP.TLSConfig.CertFile
	}
	return "requests without a user; set user and password_file"
}

// isUnknownAPIVersion reports whether the server has no resource at the address. A 404 for an unknown
// queue manager differs: it has an error object with a reason code.
func isUnknownAPIVersion(err error) bool {
	var e *httpError
	return errors.As(err, &e) && e.status == http.StatusNotFound && e.err.Reason == mqi.MQRC_UNEXPECTED_ERROR
}

// noAPIError explains that no version of the API is at the address.
func (r *Runner) noAPIError(err error) error {
	detail := "; check host and port"
	if r.prefix != "" {
		detail = "; the address has the path " + r.prefix + " as a prefix: remove it, unless a proxy needs it"
	}
	if e, ok := errors.AsType[*httpError](err); ok {
		detail = fmt.Sprintf(" (%s)%s", e.err.Detail, detail)
	}
	return r.errorf(mqi.MQRC_HOST_NOT_AVAILABLE, "there is no REST API at %s%s", r.base, detail)
}

func isHTML(resp *http.Response) bool {
	media, _, err := mime.ParseMediaType(resp.Header.Get("Content-Type"))
	return err == nil && media == "text/html"
}

func (r *Runner) htmlPageError(resp *http.Response) error {
	return r.errorf(mqi.MQRC_HOST_NOT_AVAILABLE, "%s answers with a web page (HTTP status %s) instead of JSON: a proxy or another server is there", r.opt.URL, resp.Status)
}

func isTimeout(err error) bool {
	var t interface{ Timeout() bool }
	return errors.As(err, &t) && t.Timeout()
}
