package mqengine

import (
	"context"
	"fmt"
	"net"
	"sync"
	"testing"

	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// firstField returns a field of the first response to a DISPLAY command.
func firstField(t *testing.T, c local.Conn, text, key string) string {
	t.Helper()
	for _, f := range run(t, c, text).Responses[0].Fields {
		if f.Key == key && len(f.Values) > 0 {
			return f.Values[0]
		}
	}
	return ""
}

// The port accepts connections when START LISTENER returns, and is free when STOP LISTENER returns. The test
// uses its own loopback address, so that no other test takes the port in between.
func TestListeners_AnswerAndPortAgree(t *testing.T) {
	t.Parallel()
	_, c := startMember(t, "QM1", NoListener, nil)
	run(t, c, "DEFINE LISTENER(L1) TRPTYPE(TCP) IPADDR('127.77.0.1') PORT(0)")
	for range 20 {
		run(t, c, "START LISTENER(L1)")
		addr := net.JoinHostPort("127.77.0.1", firstField(t, c, "DISPLAY LSSTATUS(L1) PORT", "PORT"))
		nc, err := net.DialTimeout("tcp", addr, testTimeout)
		if err != nil {
			t.Fatal(err)
		}
		run(t, c, "STOP LISTENER(L1)")
		again, err := net.Listen("tcp", addr)
		if err != nil {
			t.Fatalf("the port is not free after STOP LISTENER: %v", err)
		}
		if err := again.Close(); err != nil {
			t.Fatal(err)
		}
		_ = nc.Close() // the other side may have closed it
	}
}

// Starting and stopping listeners during the shutdown neither blocks it nor leaks a port.
func TestListeners_StartedDuringShutdown(t *testing.T) {
	t.Parallel()
	for round := range 10 {
		q, c := startMember(t, "QM1", "127.0.0.1:0", nil)
		ports := make([]int, 4)
		var workers sync.WaitGroup
		for i := range ports {
			name := fmt.Sprintf("L%d", i)
			l, err := net.Listen("tcp", "127.77.0.2:0")
			if err != nil {
				t.Fatal(err)
			}
			ports[i] = l.Addr().(*net.TCPAddr).Port
			if err := l.Close(); err != nil {
				t.Fatal(err)
			}
			run(t, c, fmt.Sprintf("DEFINE LISTENER(%s) IPADDR('127.77.0.2') PORT(%d)", name, ports[i]))
			own := connectTo(t, q)
			workers.Go(func() {
				for _, verb := range []string{"START", "STOP"} {
					cmd, bad := mqsc.Parse(verb + " LISTENER(" + name + ")")
					if bad != nil {
						t.Error(bad)
						return
					}
					if _, err := own.Command(testContext(t), cmd); err != nil {
						return // the queue manager has ended
					}
				}
			})
		}
		if round%2 == 0 {
			run(t, c, "DISPLAY LISTENER(L0)") // let some of the commands start first
		}
		ctx, cancel := context.WithTimeout(context.Background(), testTimeout)
		if err := q.Stop(ctx); err != nil {
			t.Fatal(err)
		}
		cancel()
		workers.Wait()
		for _, port := range ports {
			l, err := net.Listen("tcp", fmt.Sprintf("127.77.0.2:%d", port))
			if err != nil {
				t.Fatalf("a port is left behind: %v", err)
			}
			if err := l.Close(); err != nil {
				t.Fatal(err)
			}
		}
	}
}
