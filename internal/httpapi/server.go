package httpapi

import (
	"context"
	"errors"
	"net"
	"net/http"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/internal/util/account"
	"github.com/situationd/situationd/internal/util/descriptors"
	"github.com/situationd/situationd/internal/util/platform"
)

// Limits of a server. A client that exceeds one is disconnected.
var (
	headerTimeout   = 5 * time.Second
	readTimeout     = 10 * time.Second
	writeTimeout    = 30 * time.Second
	idleTimeout     = time.Minute
	shutdownTimeout = 3 * time.Second
	maxHeader       = 16 << 10
)

type peerKey struct{}

func newServer(handler http.Handler, logger hclog.Logger) *http.Server {
	return &http.Server{
		Handler:           errorsAsJSON(serving(handler)),
		ConnContext:       withConn,
		ReadHeaderTimeout: headerTimeout,
		ReadTimeout:       readTimeout,
		WriteTimeout:      writeTimeout,
		IdleTimeout:       idleTimeout,
		MaxHeaderBytes:    maxHeader,
		ErrorLog:          logger.StandardLogger(&hclog.StandardLoggerOptions{ForceLevel: hclog.Debug}),
	}
}

// ServeSocket serves local clients until ctx ends. Every user who can open the socket may make
// changes, and the socket's credentials identify that user.
func ServeSocket(ctx context.Context, l net.Listener, daemon Daemon, metrics http.Handler, logger hclog.Logger, front ...Layer) error {
	server := newServer(NewHandler(daemon, metrics, socketCaller, logger, front...), logger)
	server.ConnContext = func(ctx context.Context, c net.Conn) context.Context {
		return context.WithValue(withConn(ctx, c), peerKey{}, peerOf(c))
	}
	return serve(ctx, server, func() error { return server.Serve(limited(l, descriptors.Local, logger)) })
}

// ServePort serves the daemon's port until ctx ends.
func ServePort(ctx context.Context, l net.Listener, access Access, daemon Daemon, metrics http.Handler, logger hclog.Logger, front ...Layer) error {
	routes := newHandler(daemon, metrics, access.caller, access.External, logger, front...)
	server := newServer(access.admit(access.Web.Guard(routes, access.explainLogin)), logger)
	logger.Info("the port is open", "address", l.Addr().String(), "tls", access.Web.UsesTLS())
	if !access.Web.UsesTLS() {
		return serve(ctx, server, func() error { return server.Serve(limited(l, descriptors.Client, logger)) })
	}
	server.TLSConfig = access.Web.TLSConfig()
	return serve(ctx, server, func() error { return server.ServeTLS(limited(l, descriptors.Client, logger), "", "") })
}

// limited keeps the connections of a listener within their own limit, and within that of the process.
func limited(l net.Listener, class descriptors.Class, logger hclog.Logger) net.Listener {
	return newConnLimiter(class.Guard(l, func(err error) { logger.Warn(err.Error()) }))
}

// serve calls run until ctx ends or run fails, and then waits for running requests.
func serve(ctx context.Context, server *http.Server, run func() error) error {
	var wait sync.WaitGroup
	stopped := make(chan struct{})
	wait.Go(func() {
		select {
		case <-ctx.Done():
		case <-stopped:
			return
		}
		grace, cancel := context.WithTimeout(context.WithoutCancel(ctx), shutdownTimeout)
		defer cancel()
		if server.Shutdown(grace) != nil {
			_ = server.Close() // disconnect the remaining clients
		}
	})
	err := run()
	close(stopped)
	wait.Wait()
	if errors.Is(err, http.ErrServerClosed) {
		return nil
	}
	return err
}

func socketCaller(r *http.Request) (string, bool) {
	by, ok := r.Context().Value(peerKey{}).(string)
	return by, ok && by != ""
}

// peerOf returns the name of the user at the other end of a Unix socket.
func peerOf(c net.Conn) string {
	if tc, ok := c.(*trackedConn); ok {
		c = tc.Conn
	}
	peer, ok := platform.PeerOf(c)
	if !ok {
		return ""
	}
	return account.Describe(peer.UID)
}
