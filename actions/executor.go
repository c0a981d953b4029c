package actions

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/situations"
)

// executor carries out what the workers decided: it records that an attempt begins, acts
// without the engine's lock, and settles the result.
type executor struct {
	*state
	places *places                   // for programs, commands and webhooks
	moves  chan struct{}             // for runs of moving messages
	ends   map[string]journal.Result // of attempts that the journal knows to have ended, from the start
}

func newExecutor(st *state) *executor {
	return &executor{state: st, places: newPlaces(), moves: make(chan struct{}, maxMoves)}
}

func (e *executor) perform(s *step) {
	switch s.kind {
	case stepRemove:
		e.finish(s)
	case stepReport:
		e.journalHeld(s, sentence(s.d.Holds))
	case stepPass:
		e.pass(s)
	case stepPutBack:
		e.putBack(s)
	case stepAdopt:
		e.adopt(s)
	case stepClosed:
		e.closed(s)
	case stepRefuse:
		e.refuse(s)
	case stepLost:
		e.lost(s)
	case stepLanded:
		e.landed(s)
	case stepDoubt:
		if s.en.p.Flight.Guard {
			s.kind = stepPutBack // the line names the raising, not the action that it takes back
		}
		e.doubt(s, "the daemon ended before the change was made")
	case stepAct:
		if e.opt.Observe {
			e.would(s)
			return
		}
		switch s.action().Verb {
		case situations.VerbRedistribute:
			e.redistribute(s)
		case situations.VerbExec:
			e.exec(s)
		case situations.VerbMQSC:
			e.command(s)
		case situations.VerbWebhook:
			e.webhook(s)
		case situations.VerbEvent:
			e.event(s)
		case situations.VerbStopConnection:
			e.stopConnections(s)
		default:
			e.set(s)
		}
	}
}

// finish takes an intent that is over out of the outbox. One that did not get
// through its actions leaves a line in the journal. The outbox hears of it with
// the next transaction, or from the loop: what follows on the queue need not wait
// for a sync that protects nothing, since an intent that is over is over again
// after a restart.
func (e *executor) finish(s *step) {
	if s.over != "" && s.index < len(s.en.in.Actions) {
		e.journal(s, journal.Superseded, s.over)
	}
	e.mu.Lock()
	e.guards.unpublish(s.tg.Target)
	e.outbox.remove(s.en)
	e.mu.Unlock()
	e.poke()
}

// pass goes on to the next action where there is nothing to do.
func (e *executor) pass(s *step) {
	result := journal.NoChange
	if s.starts() && s.en.p.Tries > 0 {
		result = journal.Done // an earlier attempt started the channel, and by now it runs
	}
	e.settle(s, outcome{result: result, reason: s.d.Reason, next: func() {
		e.own.settleClaims(s, nil)
		s.en.advance()
	}})
}

// would is what --observe does instead of acting. What follows is decided as if
// it had been done: else nothing would ever be given back.
func (e *executor) would(s *step) {
	e.journal(s, journal.Would, "")
	e.mu.Lock()
	e.own.beginClaims(s)
	e.own.settleClaims(s, s.d.Changes)
	for _, c := range s.d.Changes {
		s.tg.imagine(c.Attr, c.After)
	}
	if len(s.d.Changes) > 0 && s.d.Kind == kindRaising {
		e.own.rose(s.tg.Target, time.Now())
	}
	s.en.advance()
	e.mu.Unlock()
	e.save(s.en)
}

// event writes the universal message: its entry in the journal is the act.
func (e *executor) event(s *step) {
	text := situations.Expand(s.action().Value, &s.row)
	line := s.line(journal.Done, "")
	if err := e.opt.Journal.Append(line, true); err != nil {
		e.failed(s, fmt.Errorf("journal: %w", err))
		return
	}
	e.log.Info("universal message", "situation", s.en.key().Situation, "queue", s.tg.Queue, "message", text)
	e.mu.Lock()
	e.stats.add(situations.VerbEvent, journal.Done)
	s.en.advance()
	e.mu.Unlock()
	e.save(s.en)
}

// begin stores that an attempt starts and writes its first line, both on disk
// before anything is done. ours changes the claims under the lock. A lowering,
// a program, a move do not start without either; a raising does.
func (e *executor) begin(s *step, flight *Flight, ours func()) error {
	must := s.kind != stepPutBack && s.d.Kind != kindRaising
	e.mu.Lock()
	s.en.p.begin(s.index)
	s.en.p.Flight = flight
	if ours != nil {
		ours()
	}
	e.mu.Unlock()
	err := e.trySave(s.en)
	if err == nil || !must {
		err = errors.Join(err, e.opt.Journal.Append(s.line(journal.Started, s.reason), true))
	}
	if err == nil {
		e.mu.Lock()
		s.en.hold(nil, s.at)
		e.mu.Unlock()
		return nil
	}
	e.log.Error("an attempt could not be recorded", "id", s.en.id(s.index), "error", err)
	if !must {
		return nil
	}
	e.mu.Lock()
	s.en.p.unbegin(s.index)
	s.en.p.Flight = nil
	s.en.hold([]Hold{{Code: HoldJournal, Text: err.Error()}}, time.Now())
	s.en.retryAt = time.Now().Add(backoffFirst)
	e.guards.refund(s)
	e.mu.Unlock()
	return err
}

// outcome is how an act ended. The zero value is a success.
type outcome struct {
	result journal.Result // "" is journal.Done
	reason string
	err    error // it failed, and is tried again after a wait
	doubt  bool  // nobody knows whether it was done; reason says why
	// seen and unseen are the queue managers that know of a lowering, and those that do not yet.
	seen, unseen []string
	// next runs under the lock in place of going on to the next action of the intent.
	next func()
}

// settle journals how an act ended and stores what comes next.
func (e *executor) settle(s *step, out outcome) {
	switch {
	case out.doubt:
		e.doubt(s, out.reason)
		return
	case out.err != nil:
		e.failed(s, out.err)
		return
	}
	line := s.line(cmp.Or(out.result, journal.Done), out.reason)
	line.SeenBy, line.UnseenBy = out.seen, out.unseen
	if len(out.unseen) > 0 && line.Reason == "" {
		line.Reason = "not yet seen by " + strings.Join(out.unseen, ", ")
	}
	e.write(line, s.action().Verb)
	e.mu.Lock()
	if out.next != nil {
		out.next()
	} else {
		s.en.advance()
	}
	e.mu.Unlock()
	e.save(s.en)
}

// failed ends an attempt that did not work: the next one comes after a wait, as
// long as the edge stands.
func (e *executor) failed(s *step, err error) {
	e.journal(s, journal.Failed, err.Error())
	e.mu.Lock()
	s.retry(err)
	e.mu.Unlock()
	e.save(s.en)
}
