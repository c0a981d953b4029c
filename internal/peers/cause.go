package peers

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/config/httpconfig"
	"github.com/situationd/situationd/internal/util/safejson"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/mqengine/object"
)

// errNotFound means that the peer does not serve the requested path.
var errNotFound = errors.New("404 Not Found")

// errTimeout means that the peer has neither answered nor refused in time.
var errTimeout = errors.New("timeout")

const checkPort = "check that this is the port of the daemon's http.listen"

// wrongNameError means that a target of the members file is the daemon of another queue manager.
type wrongNameError struct{ address, listed, answered string }

func (e *wrongNameError) Error() string {
	answered := e.answered
	if object.CheckName(object.QMgr, answered) != nil { // quote an invalid name, because it is written to terminals and logs
		answered = fmt.Sprintf("%.48q", answered)
	}
	return fmt.Sprintf("%s answers as the daemon of %s, but the members file lists it for %s", e.address, answered, e.listed)
}

// transportCause shortens the error of a request to its cause. The text must not depend on the path or on
// the local port, so that all failures during one outage produce the same message.
func transportCause(err error) error {
	if request, ok := errors.AsType[*url.Error](err); ok {
		err = request.Err
	}
	var call *os.SyscallError
	var lookup *net.DNSError
	isLookUp := errors.As(err, &lookup)
	isTimeout := errors.Is(err, context.DeadlineExceeded)
	switch {
	case isLookUp && isTimeout:
		return fmt.Errorf("%w: %s", errTimeout, httpconfig.DescribeLookUp(lookup))
	case isLookUp:
		return errors.New(httpconfig.DescribeLookUp(lookup))
	case isTimeout:
		return fmt.Errorf("%w: no complete answer within %s", errTimeout, requestTimeout)
	case errors.Is(err, http.ErrSchemeMismatch):
		return errors.New("this port has no TLS; write http as the scheme, or add tls_server_config to that daemon's web_config")
	case errors.As(err, &call):
		return call.Err
	}
	return err
}

// statusCause explains an answer whose status is not 200.
func statusCause(resp *http.Response) error {
	start, _ := io.ReadAll(io.LimitReader(resp.Body, 512)) // without the body, the status alone is the cause
	switch code := resp.StatusCode; {
	case code == http.StatusNotFound:
		return errNotFound
	case code == http.StatusUnauthorized:
		return fmt.Errorf("%s: the login is refused; basic_auth under peers must be a user of that daemon's web_config", resp.Status)
	case bytes.Contains(start, []byte("HTTP request to an HTTPS server")):
		return errors.New("this port needs TLS; write https as the scheme")
	case apitype.IsWebPage(start), code/100 == 3:
		return fmt.Errorf("%s: the answer is a web page or a redirect, not that of a daemon; %s", resp.Status, checkPort)
	}
	return errors.New(resp.Status)
}

// bodyCause explains a body that is not the expected JSON. start is its beginning.
func bodyCause(start []byte, err error) error {
	switch {
	case apitype.IsWebPage(start):
		return errors.New("the answer is a web page, not that of a daemon; " + checkPort)
	case errors.Is(err, context.DeadlineExceeded), errors.As(err, new(*net.OpError)):
		return transportCause(err)
	}
	return fmt.Errorf("this is not an answer of a daemon: %w", err)
}

// plainError cleans an error that may quote a peer, such as its status line or the names in its certificate.
type plainError struct{ cause error }

func (e plainError) Error() string { return wording.Plain(e.cause.Error(), safejson.MaxText) }

func (e plainError) Unwrap() error { return e.cause }
