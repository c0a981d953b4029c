package main

import (
	"context"
	"errors"
	"math/rand/v2"
)

// randomBody returns an incompressible body. Compression would reduce the load on the disk.
func randomBody(size int) []byte {
	body := make([]byte, size)
	var bits uint64
	for i := range body {
		if i%8 == 0 {
			bits = rand.Uint64()
		}
		body[i], bits = byte(bits), bits>>8
	}
	return body
}

// putter is one connection that is ready to put.
type putter struct {
	put func() error // puts one message and waits until it is durable
	// send starts a put, and wait blocks until its answer arrives. If send is nil, concurrent calls of put
	// fill the window.
	send func() (wait func() error, err error)
	// batch puts n messages and waits for all answers. This is the fastest mode for Redis clients.
	batch func(n int) error
	end   func()
}

// taker is one connection that is ready to get.
type taker struct {
	// take gets one message destructively and completes or acknowledges the get. The implementation for
	// situationd may be called concurrently.
	take func(ctx context.Context) error
	end  func()
}

// broker connects clients and creates their queue. ctx limits only this setup, not later puts and gets.
type broker struct {
	putter func(ctx context.Context, o options) (putter, error)
	taker  func(ctx context.Context, o options) (taker, error)
}

var brokers = map[string]broker{
	"situationd": {situationdPutter, situationdTaker},
	"rabbitmq":   {rabbitPutter, rabbitTaker},
	"nats":       {natsPutter, natsTaker},
	"redis":      {redisPutter, redisTaker},
}

// connectAll connects n clients in sequence. On error it also returns the clients connected so far.
func connectAll[T any](ctx context.Context, o options, n int, connect func(context.Context, options) (T, error)) ([]T, error) {
	ctx, cancel := context.WithTimeout(ctx, setUpMax)
	defer cancel()
	var list []T
	for range n {
		one, err := connect(ctx, o)
		if err != nil {
			return list, err
		}
		list = append(list, one)
	}
	return list, nil
}

// ended reports whether err only means that the measurement is over.
func ended(ctx context.Context, err error) bool {
	return ctx.Err() != nil && (errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded))
}
