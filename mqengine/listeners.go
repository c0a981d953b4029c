package mqengine

import (
	"errors"
	"fmt"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/internal/qmgr"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/transport"
)

// start begins to accept on the listener of Options.Listen, if there is one.
func (l *links) start(own transport.Listener) {
	if own != nil && l.listening(api.OwnListener, own) {
		l.wg.Go(func() { l.accept(api.OwnListener, own) })
	}
	if l.members != nil {
		keys := l.members.Keys()
		l.wg.Go(func() { l.watchMemberKeys(keys) })
	}
}

// listen binds the address of a START LISTENER and accepts on it. It uses a goroutine, because resolving the
// address may block.
func (l *links) listen(s qmgr.Listen) {
	l.wg.Go(func() {
		listener, err := l.network.Listen(s.Addr)
		if err != nil {
			l.mailbox.post(item{event: qmgr.ListenerDown{Name: s.Name, Reason: err.Error()}})
			return
		}
		if !l.listening(s.Name, listener) {
			err = listener.Close()
		} else if l.mailbox.post(item{event: qmgr.ListenerUp{Name: s.Name, Addr: listener.Addr()}}) {
			// ListenerUp is posted first, so that the machine knows the listener before any of its links.
			l.accept(s.Name, listener)
			return
		} else {
			err = l.stopListening([]string{s.Name})
		}
		if err != nil {
			l.log(mqi.CloseFailed, "Error closing listener %s: %v", s.Name, err)
		}
	})
}

// listening registers a bound listener. It returns false during shutdown.
func (l *links) listening(name string, listener transport.Listener) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.closed {
		l.listeners[name] = listener
	}
	return !l.closed
}

// stopListening closes listeners. The ports are free when it returns; the goroutines end shortly afterwards.
func (l *links) stopListening(names []string) error {
	var failed error
	for _, name := range names {
		l.mu.Lock()
		listener := l.listeners[name]
		delete(l.listeners, name)
		l.mu.Unlock()
		if listener == nil {
			continue
		}
		if err := listener.Close(); err != nil {
			failed = errors.Join(failed, fmt.Errorf("close listener %s: %w", name, err))
		}
	}
	return failed
}
