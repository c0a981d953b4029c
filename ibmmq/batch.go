package ibmmq

import (
	"context"
	"fmt"
	"time"

	"github.com/situationd/situationd/mqengine/mqsc"
)

// batch is a list of DISPLAY commands for one queue manager, with a function that reads each answer.
type batch struct {
	qmgr, user string
	cmds       []*mqsc.Command
	readers    []answerReader
	took       map[Display]time.Duration // see Sample.Took; may be nil
	replies    int
}

// answerReader reads an answer. refusal is nil if the answer lists every object that exists.
type answerReader func(result mqsc.Result, refusal *Refusal)

func (b *batch) add(cmd *mqsc.Command, read answerReader) {
	b.cmds = append(b.cmds, cmd)
	b.readers = append(b.readers, read)
}

// run sends all commands in one call.
func (b *batch) run(ctx context.Context, runner Runner) error {
	if len(b.cmds) == 0 {
		return nil
	}
	measured, waited := MeasureWaits(ctx)
	began := time.Now()
	results, err := runner.Run(measured, b.cmds)
	AddWait(ctx, waited())
	if err != nil {
		return classifyRunError(err)
	}
	if len(results) != len(b.cmds) {
		return fmt.Errorf("there are %d answers to %d commands", len(results), len(b.cmds))
	}
	b.divide(time.Since(began)-waited(), results)
	for i, cmd := range b.cmds {
		refusal := RefusalOf(b.qmgr, cmd, results[i])
		if refusal != nil {
			refusal.User = b.user
		}
		b.readers[i](results[i], refusal)
	}
	return nil
}

// divide adds to each command its share of the time of a call.
func (b *batch) divide(total time.Duration, results []mqsc.Result) {
	if b.took == nil {
		return
	}
	b.replies = len(results) // a command costs at least as much as a reply
	for i := range results {
		b.replies += len(results[i].Responses)
	}
	for i, cmd := range b.cmds {
		b.took[Display{cmd.Noun, cmd.Name}] += total * time.Duration(len(results[i].Responses)+1) / time.Duration(b.replies)
	}
}

// Inquire sends DISPLAY commands in one call. It returns the rows of all answers, and the commands that failed.
func (c *Conn) Inquire(ctx context.Context, cmds []*mqsc.Command) (rows []map[string]string, refused []Refusal, _ error) {
	b := batch{qmgr: c.about.Name, user: c.opt.User}
	for _, cmd := range cmds {
		b.add(cmd, func(result mqsc.Result, refusal *Refusal) {
			rows = append(rows, Rows(result)...)
			if refusal != nil {
				refused = append(refused, *refusal)
			}
		})
	}
	err := b.run(ctx, c.runner)
	return rows, refused, err
}

// refusals are the failed inquiries of one kind.
type refusals []*Refusal

func (list *refusals) add(r *Refusal) {
	if r != nil {
		*list = append(*list, r)
	}
}

// thatHides returns the first refusal that leaves an object unknown, or nil. listed is set if an
// answer has a record of the object.
func (list refusals) thatHides(object string, listed bool) *Refusal {
	for _, r := range list {
		if r.hides(object, listed) {
			return r
		}
	}
	return nil
}
