package protocol

import (
	"strings"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/internal/amqp/call"
	"github.com/situationd/situationd/mqengine/internal/amqp/codec"
	"github.com/situationd/situationd/mqengine/internal/amqp/message"
	"github.com/situationd/situationd/mqengine/mqi"
)

const outcomeRejected = "amqp:rejected:list"

// terminus is the queue manager's end of a link: a source, a target or the coordinator of transactions.
type terminus struct {
	isCoordinator bool
	address       string
	queue         mqi.OD
	isDynamic     bool
	browses       bool
	selectors     []string
	filters       []codec.Value // the names and values of the filters that apply
	capabilities  codec.Value
}

func readTerminus(p *codec.Attach) (t *terminus, err *codec.Error) {
	if p.SenderMode > codec.SendMixed || p.ReceiverMode > 1 {
		return nil, codec.Errorf(codec.InvalidField, "the link has an unknown mode of settlement")
	}
	f, want := p.Target.Fields(), codec.TypeTarget
	if p.IsReceiver {
		f, want = p.Source.Fields(), codec.TypeSource
	}
	switch {
	case f.Type == codec.TypeCoordinator && !p.IsReceiver:
		return &terminus{isCoordinator: true}, nil
	case f.Type != want:
		return nil, codec.Errorf(codec.NotFound, "the link names no queue, and earlier links cannot be resumed")
	}
	t = &terminus{address: f.Next(codec.KindString, codec.KindSymbol).Text()}
	f.Skip(3) // durable, expiry-policy, timeout
	t.isDynamic = f.Bool()
	f.Skip(1) // dynamic-node-properties
	if p.IsReceiver {
		t.browses = f.Next(codec.KindSymbol).Text() == "copy"
		t.readFilters(f.Next(codec.KindMap))
		f.Skip(2) // default-outcome, outcomes
	}
	t.capabilities = f.Next()
	isAnonymous := t.address == "" && !p.IsReceiver
	switch {
	case f.Err != nil:
		return nil, f.Err
	case t.capabilities.HasSymbol("topic") || t.capabilities.HasSymbol("temporary-topic"):
		return nil, codec.Errorf(codec.Unsupported, "this queue manager has no topics; use a queue")
	case !t.isDynamic && !isAnonymous:
		t.queue, err = message.ParseAddress(t.address)
	}
	return t, err
}

// readFilters keeps the selectors. The answer leaves the other filters out, which shows that they do not apply.
func (t *terminus) readFilters(filters codec.Value) {
	for name, filter := range filters.Pairs() {
		descriptor, selector := filter.Described()
		if descriptor != codec.TypeSelector {
			continue
		}
		t.filters = append(t.filters, name, filter)
		if text := strings.TrimSpace(selector.Text()); text != "" {
			t.selectors = append(t.selectors, text)
		}
	}
}

func (t *terminus) request(isSource bool) *call.Open {
	req := api.OpenReq{OD: t.queue, Selection: strings.Join(t.selectors, ") AND (")}
	if len(t.selectors) > 1 {
		req.Selection = "(" + req.Selection + ")"
	}
	switch {
	case t.browses:
		req.Options = mqi.MQOO_BROWSE
	case isSource:
		req.Options = mqi.MQOO_INPUT_AS_Q_DEF
	default:
		req.Options = mqi.MQOO_OUTPUT | mqi.MQOO_BIND_NOT_FIXED // a bound sender would not follow the watchdog
	}
	return &call.Open{OpenReq: req, Temporary: t.isDynamic}
}

func (t *terminus) source() codec.Value {
	mode := "move"
	if t.browses {
		mode = "copy"
	}
	var filters codec.Value
	if t.filters != nil {
		filters = codec.Map(t.filters...)
	}
	outcomes := codec.Symbols("amqp:accepted:list", outcomeRejected, "amqp:released:list", "amqp:modified:list")
	return codec.Composite(codec.TypeSource, codec.String(t.address), nil, nil, nil, codec.Bool(t.isDynamic), nil,
		codec.Symbol(mode), filters, outcomeOf(call.BackOut), outcomes, t.granted())
}

func (t *terminus) target() codec.Value {
	if t.isCoordinator {
		return codec.Composite(codec.TypeCoordinator, codec.Symbols("amqp:local-transactions", "amqp:multi-txns-per-ssn"))
	}
	var address codec.Value
	if t.address != "" {
		address = codec.String(t.address)
	}
	return codec.Composite(codec.TypeTarget, address, nil, nil, nil, codec.Bool(t.isDynamic), nil, t.granted())
}

// granted returns the requested capability that the queue has.
func (t *terminus) granted() codec.Value {
	for _, capability := range []string{"queue", "temporary-queue"} {
		if t.capabilities.HasSymbol(capability) {
			return codec.Symbols(capability)
		}
	}
	return nil
}

// understandsRejection reports whether the source of a client's sender allows the outcome rejected.
func understandsRejection(source codec.Value) bool {
	const fieldsBeforeOutcomes = 9
	outcomes := source.Fields().Skip(fieldsBeforeOutcomes).Next()
	return outcomes == nil || outcomes.HasSymbol(outcomeRejected)
}
