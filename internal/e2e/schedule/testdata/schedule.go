// .ci/overlay puts this file in the place of ../schedule.go, which describes the functions.

package schedule

import (
	"crypto/rand"
	mathrand "math/rand/v2"
	"runtime"
)

func IsAvailable() bool { return true }

func Seed(seed uint64) {
	rand.Reader = seededReader{}
	runtime.SeedTurns(seed)
}

func Digest() uint64 { return runtime.TurnsDigest() }

// seededReader replaces crypto/rand. testing/cryptotest has one stream for a whole test, so a cache that fills on
// first use would change all later ids.
type seededReader struct{}

func (seededReader) Read(b []byte) (int, error) {
	for i := range b {
		b[i] = byte(mathrand.Uint32())
	}
	return len(b), nil
}
