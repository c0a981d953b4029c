package rest

import (
	"context"
	"errors"
	"net"
	"net/http"
	"sync"

	"github.com/situationd/situationd/internal/util/caller"
)

// origin is the caller of one connection. The kernel is asked once for all its requests.
type origin struct {
	isOtherHost bool
	checkUser   func() error
}

type originKey struct{}

// withOrigin is the ConnContext of Serve.
func (s *Server) withOrigin(ctx context.Context, c net.Conn) context.Context {
	from := caller.OfConn(c)
	return context.WithValue(ctx, originKey{}, &origin{from.IsOtherHost(), sync.OnceValue(func() error { return from.CheckUser(s.opt.Socket) })})
}

// admit refuses a request for where it comes from, before any password is read.
func (s *Server) admit(w http.ResponseWriter, r *http.Request) *fault {
	forbidden := func(text, action string) *fault {
		return &fault{status: http.StatusForbidden, id: "MQWB0104E", text: text, action: action}
	}
	o, isServed := r.Context().Value(originKey{}).(*origin) // false if another server calls ServeHTTP
	isOtherHost := isServed && o.isOtherHost
	switch {
	case isOtherHost && s.opt.Web == nil:
		return forbidden("Another host needs TLS and a login.", "Start the queue manager with a web configuration.")
	case isOtherHost && r.TLS == nil && !s.opt.TLSOff:
		return forbidden("Another host needs TLS and a login.", "Add tls_server_config to the web configuration; "+caller.TLSOffHint+".")
	case s.opt.Refusal != "":
		return forbidden("Forbidden: "+s.opt.Refusal+".", "")
	case s.opt.Web != nil:
		return nil
	case !caller.IsOwnName(r.Host):
		return forbidden("Without a web configuration the API answers to localhost and addresses only, not to the name "+r.Host+".",
			"Use 127.0.0.1, or start the queue manager with --web-config.")
	case isServed && errors.Is(o.checkUser(), caller.ErrUnchecked):
		w.Header().Set("Connection", "close") // the next connection is checked anew
		return &fault{status: http.StatusServiceUnavailable, id: "MQWB0009E", text: "Unavailable: " + o.checkUser().Error() + ".", action: "Try again."}
	case isServed && o.checkUser() != nil:
		return forbidden("Forbidden: "+o.checkUser().Error()+".", "For logins, start the queue manager with a web configuration.")
	}
	return nil
}
