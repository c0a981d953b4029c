package store

import "time"

// WithMemTable sets the size of the memory tables.
func (o Options) WithMemTable(size uint64) Options {
	o.memTable = size
	return o
}

// Unflushed is the amount of unflushed data, in memory tables, at which Apply blocks.
const Unflushed = unflushed

// Stalled reports whether an Apply is blocked by the write stall.
func (p *Pebble) Stalled() bool {
	p.stall.mu.Lock()
	defer p.stall.mu.Unlock()
	return p.stall.waiting
}

// WithBlobAge sets the minimum age at which a blob file may be rewritten.
func (o Options) WithBlobAge(age time.Duration) Options {
	o.blobAge = age
	return o
}
