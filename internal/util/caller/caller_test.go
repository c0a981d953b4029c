package caller

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"os"
	"os/user"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/internal/util/caller/callertest"
)

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func TestIsOtherHost(t *testing.T) {
	t.Parallel()
	for remote, want := range map[string]bool{
		"127.0.0.1:1": false, "127.0.1.1:1": false, "[::1]:1": false, "[::ffff:127.0.0.1]:1": false, "10.0.0.1:1": false, "pipe": false,
		"10.0.0.2:1": true, "[fe80::1%eth0]:1": true, "[::ffff:10.0.0.2]:1": true,
	} {
		if got := Of("10.0.0.1:1414", remote).IsOtherHost(); got != want {
			t.Errorf("%s: %v", remote, got)
		}
	}
}

func TestIsOwnName(t *testing.T) {
	t.Parallel()
	for header, want := range map[string]bool{
		"localhost:1": true, "LOCALHOST": true, "127.0.0.1:1": true, "[::1]:1": true, "": true, "MQ1:9420": true,
		"example.org": false, "mq1.example.org:1": false, "localhost.example.org": false, "127.0.0.1.example.org": false,
	} {
		if got := IsOwnName(header, "mq1"); got != want {
			t.Errorf("%q: %v", header, got)
		}
	}
}

// call returns both ends of a connection.
func call(t *testing.T, d *net.Dialer, listen, host string) (client net.Conn, from Caller) {
	l, err := net.Listen("tcp", listen)
	if err != nil {
		t.Skip(err) // no IPv6
	}
	defer l.Close()
	client = must(d.Dial("tcp", net.JoinHostPort(host, strconv.Itoa(l.Addr().(*net.TCPAddr).Port))))
	server := must(l.Accept())
	t.Cleanup(func() { client.Close(); server.Close() })
	return client, OfConn(server)
}

func TestCheckUser_OwnUserWhileTheSocketIsOpen(t *testing.T) {
	t.Parallel()
	if runtime.GOOS != "linux" {
		t.Skip("other systems admit every user")
	}
	for _, host := range []string{"127.0.0.1", "::1"} {
		t.Run(host, func(t *testing.T) {
			client, from := call(t, &net.Dialer{}, net.JoinHostPort(host, "0"), host)
			if err := from.CheckUser(""); err != nil {
				t.Error(err)
			}
			if uid, _ := from.ownerInTables(); uid != strconv.Itoa(os.Geteuid()) {
				t.Errorf("the tables have the user %q", uid)
			}
			check(client.Close())
			if from.CheckUser("") == nil {
				t.Error("a closed socket, which the table shows as root's, is admitted")
			}
		})
	}
}

// Asked for a connection that it does not have, the kernel returns a listener with the same port.
func TestCheckUser_ListenerIsNoCaller(t *testing.T) {
	t.Parallel()
	if runtime.GOOS != "linux" {
		t.Skip("other systems admit every user")
	}
	l := must(net.Listen("tcp", "127.0.0.1:0"))
	defer l.Close()
	if Of("127.0.0.1:1", l.Addr().String()).CheckUser("") == nil {
		t.Error("the listener's user counts as the caller")
	}
}

func TestCheckUser_OtherUsers(t *testing.T) {
	t.Parallel()
	for uid, want := range map[int]string{callertest.Nobody: "may not open qm.sock; run the queue manager with a group", 54321: "54321 has no account"} {
		_, from := call(t, callertest.DialerOf(t, uid), "127.0.0.1:0", "127.0.0.1")
		if err := from.CheckUser(""); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("user %d: %v", uid, err)
		}
	}
}

func TestMayOpen_NeedsTheSocketAndItsFolders(t *testing.T) {
	t.Parallel()
	dir := must(os.MkdirTemp("/tmp", "caller")) // the test's own folder is private
	defer os.RemoveAll(dir)
	socket := filepath.Join(dir, "qm.sock")
	check(os.WriteFile(socket, nil, 0o600))
	_, gid := ownerOf(must(os.Stat(socket)))
	member, stranger := &user.User{Uid: "54321", Username: "member", Gid: gid}, &user.User{Uid: "54322", Username: "stranger", Gid: "54322"}
	for _, c := range []struct {
		folder, socket   os.FileMode
		member, stranger bool
	}{
		{0o755, 0o660, true, false}, {0o700, 0o660, false, false}, {0o755, 0o640, false, false}, {0o755, 0o666, true, true}, {0o750, 0o666, true, false},
	} {
		check(errors.Join(os.Chmod(dir, c.folder), os.Chmod(socket, c.socket)))
		if m, s := MayOpen(member, socket), MayOpen(stranger, socket); m != c.member || s != c.stranger {
			t.Errorf("folder %o, socket %o: member %v, stranger %v", c.folder, c.socket, m, s)
		}
	}
}

func TestHosts_FollowTheNameServer(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		first, second := netip.MustParseAddr("10.0.0.2"), netip.MustParseAddr("10.0.0.3")
		var lookups atomic.Int32
		address := first
		h := Hosts{lookup: func(ctx context.Context, _, host string) ([]netip.Addr, error) {
			lookups.Add(1)
			if host == "slow" || !address.IsValid() {
				<-ctx.Done()
				return nil, ctx.Err()
			}
			return []netip.Addr{netip.AddrFrom16(address.As16())}, nil
		}}
		includes := func(what string, from netip.Addr, want bool, within time.Duration) {
			t.Helper()
			began := time.Now()
			if got := h.Include(t.Context(), from, []string{"slow", "mq2", "10.0.0.7"}); got != want || time.Since(began) > within {
				t.Errorf("%s: %v after %v", what, got, time.Since(began))
			}
		}
		includes("an address", netip.MustParseAddr("10.0.0.7"), true, 0)
		includes("a name beside a slow one", first, true, 0)
		includes("a stranger", second, false, lookupTimeout)
		includes("the stranger again", second, false, 0)
		before := lookups.Load()
		includes("the stranger once more", second, false, 0)
		if n := lookups.Load() - before; n > 0 {
			t.Errorf("a stranger has caused %d further lookups", n)
		}
		address = netip.Addr{}
		time.Sleep(2 * answerLasts)
		includes("a known name without a name server", first, true, lookupTimeout)
		address = second
		time.Sleep(2 * answerLasts)
		includes("the old address", first, false, lookupTimeout)
		includes("the new address", second, true, 0)
	})
}

func TestUntilRevoked(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var isRevoked atomic.Bool
		ctx, stop := UntilRevoked(t.Context(), func(context.Context) bool { return isRevoked.Load() })
		defer stop()
		time.Sleep(time.Minute + time.Second)
		if ctx.Err() != nil {
			t.Fatal("a valid login has ended")
		}
		isRevoked.Store(true)
		time.Sleep(recheckInterval)
		if !errors.Is(context.Cause(ctx), ErrRevoked) {
			t.Errorf("the cause is %v", context.Cause(ctx))
		}
	})
}
