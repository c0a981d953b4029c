package rest

import (
	"context"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"golang.org/x/sync/semaphore"

	"github.com/situationd/situationd/internal/util/caller"
	"github.com/situationd/situationd/mqengine/mqi"
)

// Headers of requests and responses.
const (
	headerCSRF    = "ibm-mq-rest-csrf-token"
	headerGateway = "ibm-mq-rest-gateway-qmgr"
)

const basePath = "/ibmmq/rest/"

// call holds the state of one request.
type call struct {
	w       http.ResponseWriter
	r       *http.Request
	version int      // 1, 2 or 3
	path    []string // the decoded segments after the version
	user    string
	// isRevoked repeats the check of the login. It is nil if the request has none.
	isRevoked func(context.Context) bool

	budget        *semaphore.Weighted // the budget of which the call has a share, or nil
	share         int64
	hasUnreadBody bool // a large put was refused before its body was read
}

// ServeHTTP answers one request.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	h := w.Header()
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("X-Frame-Options", "DENY")
	h.Set("Cache-Control", "no-cache, no-store, must-revalidate")
	h.Set("Content-Security-Policy", "default-src 'none'")
	c := &call{w: w, r: r}
	defer c.release()
	f := s.answer(c)
	if f == nil {
		return
	}
	s.opt.Logger.Debug("request refused", "method", r.Method, "path", r.URL.EscapedPath(), "status", f.status, "error", f.Error())
	if c.hasUnreadBody {
		s.refuseUnread(c, f)
		return
	}
	writeFault(w, f)
}

func (s *Server) answer(c *call) *fault {
	if f := s.admit(c.w, c.r); f != nil {
		return f
	}
	if f := c.parse(); f != nil {
		return f
	}
	if c.at("login") && c.r.Method == http.MethodPost {
		return s.login(c) // needs neither credentials nor the CSRF header
	}
	if f := s.authenticate(c); f != nil {
		return f
	}
	if c.isRevoked != nil && c.r.URL.Query().Has("wait") { // a waiting get must take no later message
		ctx, stop := caller.UntilRevoked(c.r.Context(), c.isRevoked)
		defer stop()
		c.r = c.r.WithContext(ctx)
	}
	if _, ok := c.r.Header[http.CanonicalHeaderKey(headerCSRF)]; !ok && c.r.Method != http.MethodGet && c.r.Method != http.MethodHead {
		return errCSRF
	}
	switch {
	case c.at("login"):
		return s.session(c)
	case c.at("admin", "installation"), c.at("admin", "installation", "*"):
		return s.installation(c)
	case c.at("admin", "qmgr"), c.at("admin", "qmgr", "*"):
		return s.queueManagers(c)
	case c.at("admin", "action", "qmgr", "*", "mqsc"):
		return s.command(c, c.path[3])
	case c.version == 1 && (c.at("admin", "qmgr", "*", "queue") || c.at("admin", "qmgr", "*", "queue", "*")):
		return s.queues(c)
	case c.version == 1 && (c.at("admin", "qmgr", "*", "channel") || c.at("admin", "qmgr", "*", "channel", "*")):
		return s.channels(c)
	case c.version == 1 && (c.at("admin", "qmgr", "*", "subscription") || c.at("admin", "qmgr", "*", "subscription", "*")):
		return s.subscriptions(c)
	case c.at("messaging", "qmgr", "*", "queue", "*", "message"):
		return s.message(c)
	case c.at("messaging", "qmgr", "*", "queue", "*", "messagelist"):
		return s.messageList(c)
	case c.at("messaging", "qmgr", "*", "topic", "*", "message"):
		return &fault{status: http.StatusNotImplemented, id: "MQWB0301E", text: "This queue manager has no publish/subscribe.", reason: mqi.MQRC_FUNCTION_NOT_SUPPORTED}
	}
	return errNoSuchURL
}

// parse splits the path before decoding it, because names may contain %2F.
func (c *call) parse() *fault {
	rest, ok := strings.CutPrefix(c.r.URL.EscapedPath(), basePath)
	segments := strings.Split(strings.TrimSuffix(rest, "/"), "/")
	c.version = slices.Index([]string{"", "v1", "v2", "v3"}, segments[0])
	if !ok || c.version < 1 {
		return errNoSuchURL
	}
	for _, s := range segments[1:] {
		name, err := url.PathUnescape(s)
		if err != nil {
			return badRequest("MQWB0007E", "The URL is not encoded properly.", "Encode / as %2F and % as %25.")
		}
		c.path = append(c.path, name)
	}
	return nil
}

// at reports whether the path has these segments; * stands for any name.
func (c *call) at(want ...string) bool {
	if len(c.path) != len(want) {
		return false
	}
	for i, w := range want {
		differs := w != "*" && w != c.path[i]
		isMissing := w == "*" && c.path[i] == ""
		if differs || isMissing {
			return false
		}
	}
	return true
}

// checkLocal returns a fault unless name is this queue manager.
func (s *Server) checkLocal(name string) *fault {
	if name == s.opt.QueueManager.Name() {
		return nil
	}
	return &fault{
		status: http.StatusNotFound, id: "MQWB0009E", text: "Could not query the queue manager '" + name + "'.",
		reason: mqi.MQRC_Q_MGR_NAME_ERROR, action: "Use the name " + s.opt.QueueManager.Name() + ", in this spelling.",
	}
}
