package amqpport

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"syscall"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/config/webconfig"
	"github.com/situationd/situationd/mqengine"
)

// Port is a bound AMQP address. A nil Port is a port that is turned off.
type Port struct {
	listener net.Listener
	options  mqengine.AMQPOptions
	watched  *webconfig.File // the file whose problems the port logs, or nil
	stop     context.CancelFunc
	running  sync.WaitGroup
}

// Listen reads the users file and binds the address, so that a mistake shows before the queue manager starts.
// It returns nil if the settings have no address.
func Listen(ctx context.Context, settings config.AMQP) (*Port, error) {
	return ListenWithCopy(ctx, settings, "")
}

// ListenWithCopy is Listen that keeps the last good users file in dir, and starts with that if the file is wrong.
func ListenWithCopy(ctx context.Context, settings config.AMQP, dir string) (*Port, error) {
	if settings.UsersFile == "" {
		_ = settings.Users(dir).Copy.Remove() // a copy that stays matters only if the port gets a wrong file later
		return ListenWith(ctx, settings, nil)
	}
	users, err := webconfig.Open(settings.Users(dir))
	if err != nil {
		return nil, err
	}
	p, err := ListenWith(ctx, settings, users)
	if p != nil {
		p.watched = users
	}
	return p, err
}

// ListenWith is Listen for a caller that has opened the users file, and reports its problems.
func ListenWith(ctx context.Context, settings config.AMQP, users *webconfig.File) (*Port, error) {
	if settings.Address == "" {
		return nil, nil
	}
	p := &Port{options: mqengine.AMQPOptions{IdleTimeout: settings.IdleTimeout, TLSOff: settings.TLSOff}}
	if users != nil {
		p.options.TLS = users.AMQPTLSConfig()
		p.options.CheckPassword = users.CheckPassword
		p.options.IsRevoked = users.IsRevoked
	} else if err := (config.AMQP{Address: settings.Address}).CheckLogin(); err != nil {
		return nil, err
	}
	var err error
	p.listener, err = new(net.ListenConfig).Listen(ctx, "tcp", settings.Address)
	switch {
	case errors.Is(err, syscall.EADDRINUSE):
		return nil, fmt.Errorf("%w; choose another port, or stop the program that uses this one", err)
	case err != nil:
		return nil, fmt.Errorf("%w; use an address of this host, and a port above 1023", err)
	}
	return p, nil
}

// URL returns the address for clients, or "" if the port is off.
func (p *Port) URL() string {
	switch {
	case p == nil:
		return ""
	case p.options.TLS != nil:
		return "amqps://" + p.listener.Addr().String()
	}
	return "amqp://" + p.listener.Addr().String()
}

// LinePrefix starts the result of Line.
const LinePrefix = "amqp "

// Line returns the output line with the port's URL, or "" if the port is off.
func (p *Port) Line() string {
	if p == nil {
		return ""
	}
	return LinePrefix + p.URL() + "\n"
}

// Start serves clients in the background, until Close or the end of ctx or the queue manager.
func (p *Port) Start(ctx context.Context, qm *mqengine.QueueManager, logger hclog.Logger) {
	if p == nil {
		return
	}
	ctx, p.stop = context.WithCancel(ctx)
	logger = logger.With("qmgr", qm.Name())
	logger.Info("the AMQP port is open", "url", p.URL())
	if p.watched != nil {
		log := &fileLog{file: p.watched, logger: logger}
		log.update() // before the caller reports that it is ready
		p.running.Go(func() { log.run(ctx) })
	}
	p.running.Go(func() {
		defer p.stop()
		if err := qm.ServeAMQP(ctx, p.listener, p.options); err != nil && ctx.Err() == nil {
			logger.Error("the AMQP port has closed; restart the queue manager to open it", "error", err)
		}
	})
}

// Close disconnects the clients and frees the address. It may be called without Start, and again.
func (p *Port) Close() {
	if p == nil {
		return
	}
	if p.stop != nil {
		p.stop()
	}
	p.running.Wait()
	p.listener.Close()
}
