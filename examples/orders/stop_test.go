package orders

import (
	"context"
	"testing"
)

// stoppingQueues stops the application just as it gets an order.
type stoppingQueues struct {
	embedded
	stop func()
}

func (q stoppingQueues) Get(ctx context.Context, queue string) ([]byte, error) {
	defer q.stop()
	return q.embedded.Get(ctx, queue)
}

func TestServe_StopLosesNoOrder(t *testing.T) {
	q := start(t, "DEFINE QLOCAL(ORDERS)\nDEFINE QLOCAL(INVOICES)")
	if err := q.Put(t.Context(), "ORDERS", []byte(`{}`)); err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	if err := Serve(ctx, stoppingQueues{q, stop}); err != nil {
		t.Fatal(err)
	}
	if _, err := q.Get(t.Context(), "INVOICES"); err != nil {
		t.Errorf("the order has no invoice: %v", err)
	}
}
