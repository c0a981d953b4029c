package store

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"
)

// A scan passes entries in chunks, and reads chunksAhead chunks ahead.
const (
	chunkEntries = 512
	chunkBytes   = 256 << 10
	chunksAhead  = 4
)

// startRead runs read in a separate goroutine, because the guard blocks a failed read forever. If the
// database panics, as it does for a missing blob file, startRead fails the store. The database must then not
// be called again, not even to close it.
func startRead[T any](p *Pebble, what string, read func() (T, error)) (wait func() (T, error)) {
	type answer struct {
		value T
		err   error
	}
	answers := make(chan answer, 1)
	go func() {
		var a answer
		defer func() {
			if r := recover(); r != nil {
				a.err = p.failure.set(fmt.Errorf("%s: %w", what, &damageError{fmt.Errorf("database panicked: %v", r)}))
			}
			answers <- a
		}()
		a.value, a.err = read()
	}()
	return func() (none T, err error) {
		select {
		case a := <-answers:
			return a.value, a.err
		case <-p.guard.frozen:
			return none, p.failure.get()
		}
	}
}

type entry struct{ key, value []byte }

// scan calls f with every entry of a space, in order. f may keep the value. Reading the
// tables takes about as long as restoring their messages, so both run at the same time.
func (p *Pebble) scan(s Space, f func(key, value []byte) error) error {
	chunks, stop := make(chan []entry, chunksAhead), make(chan struct{})
	wait := startRead(p, "load", func() (none struct{}, err error) {
		defer close(chunks)
		return none, p.readChunks(s, chunks, stop)
	})
	err := p.visitChunks(chunks, f)
	close(stop)
	_, readErr := wait()
	return cmp.Or(p.failure.get(), errors.Join(err, readErr))
}

// visitChunks ends after the last chunk, at f's first error, or when the store has failed.
func (p *Pebble) visitChunks(chunks <-chan []entry, f func(key, value []byte) error) error {
	for {
		select {
		case chunk, ok := <-chunks:
			if !ok {
				return nil
			}
			for _, e := range chunk {
				if err := f(e.key, e.value); err != nil {
					return err
				}
			}
		case <-p.failure.done:
			return p.failure.get()
		}
	}
}

// readChunks sends the entries of a space until stop is closed.
func (p *Pebble) readChunks(s Space, chunks chan<- []entry, stop <-chan struct{}) error {
	lower, upper := s.bounds()
	it, err := p.db.NewIter(&pebble.IterOptions{LowerBound: lower, UpperBound: upper})
	if err != nil {
		return err
	}
	for it.First(); it.Valid() && err == nil; {
		var chunk []entry
		chunk, err = nextChunk(it)
		select {
		case chunks <- chunk:
		case <-stop:
			return errors.Join(err, it.Close())
		}
	}
	return errors.Join(err, it.Close())
}

// nextChunk copies entries, from the iterator's position on. Keys share one array; each
// value has its own, so that keeping one does not keep the others in memory.
func nextChunk(it *pebble.Iterator) ([]entry, error) {
	chunk, keys := make([]entry, 0, chunkEntries), make([]byte, 0, chunkEntries*messageKeyLen)
	for size := 0; it.Valid() && len(chunk) < chunkEntries && size < chunkBytes; it.Next() {
		value, err := it.ValueAndErr()
		if err != nil {
			return chunk, err
		}
		at := len(keys)
		keys = append(keys, it.Key()...)
		chunk = append(chunk, entry{keys[at:], bytes.Clone(value)})
		size += len(it.Key()) + len(value)
	}
	return chunk, it.Error()
}
