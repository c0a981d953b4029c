package mqi

import (
	"fmt"
	"testing"

	"github.com/situationd/situationd/mqengine/local/conntest"
)

// BenchmarkRunner measures a DISPLAY of 5,000 queues, which is most of the cost of a sample. The queue manager
// runs in this process and the library in the helper.
func BenchmarkRunner(b *testing.B) {
	const n = 5000
	r := openRunner(b, options(b, startQMgr(b)))
	texts := make([]string, n)
	for i := range texts {
		texts[i] = fmt.Sprintf("DEFINE QLOCAL(APP.%05d)", i)
	}
	if _, err := r.Run(b.Context(), commands(b, texts...)); err != nil {
		b.Fatal(err)
	}
	ask := commands(b, "DISPLAY QLOCAL(APP.*) CURDEPTH IPPROCS OPPROCS PUT CLWLRANK CLWLPRTY CLWLUSEQ DEFTYPE USAGE TRIGGER CLUSTER CLUSNL")
	for b.Loop() {
		results, err := r.Run(conntest.Context(b), ask)
		if err != nil || len(results[0].Responses) != n {
			b.Fatal(len(results), err)
		}
	}
}
