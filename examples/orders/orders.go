package orders

import (
	"context"
	"encoding/json"
	"fmt"
)

// Queues is the part of IBM MQ that the application needs. In production it is implemented with IBM's
// Go client, and Put commits the Get before it, so that a crash loses no order.
type Queues interface {
	Get(ctx context.Context, queue string) ([]byte, error)
	Put(ctx context.Context, queue string, body []byte) error
}

// Order is a message on the queue ORDERS.
type Order struct {
	Item     string
	Quantity int
	Price    float64
}

// Serve writes an invoice for each order, until ctx ends. An order that cannot be
// read goes to ORDERS.REJECTED.
func Serve(ctx context.Context, q Queues) error {
	for {
		body, err := q.Get(ctx, "ORDERS")
		if err != nil && ctx.Err() != nil {
			return nil
		}
		if err != nil {
			return err
		}
		ctx := context.WithoutCancel(ctx) // the order has left its queue, so a stop must not drop it
		var order Order
		if json.Unmarshal(body, &order) != nil {
			err = q.Put(ctx, "ORDERS.REJECTED", body)
		} else {
			err = q.Put(ctx, "INVOICES", fmt.Appendf(nil, "%d %s: %.2f", order.Quantity, order.Item, float64(order.Quantity)*order.Price))
		}
		if err != nil {
			return err
		}
	}
}
