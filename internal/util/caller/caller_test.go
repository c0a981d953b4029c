package caller

import (
	"context"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"errors"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/internal/util/account"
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
		"198.51.100.9:1": true, "[fe80::9%eth0]:1": true, "[::ffff:198.51.100.9]:1": true,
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
	for uid, want := range map[int]string{callertest.Nobody: "the user nobody may not open qm.sock", 54321: "54321 has no account"} {
		_, from := call(t, callertest.DialerOf(t, uid), "127.0.0.1:0", "127.0.0.1")
		if err := from.CheckUser(""); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("user %d: %v", uid, err)
		}
	}
}

func TestFindObstacle_NamesTheCure(t *testing.T) {
	t.Parallel()
	dir := must(os.MkdirTemp("/tmp", "caller")) // the test's own folder is private
	defer os.RemoveAll(dir)
	socket := filepath.Join(dir, "qm.sock")
	check(os.WriteFile(socket, nil, 0o600))
	gid := max(os.Getegid(), 1) // the group of root has another cure
	check(errors.Join(os.Chown(dir, -1, gid), os.Chown(socket, -1, gid)))
	member := account.Account{UID: "54321", Groups: map[string]string{strconv.Itoa(gid): ""}}
	stranger := account.Account{UID: "54322"}
	join := "add that user to the group " + account.GroupName(strconv.Itoa(gid))
	for _, c := range []struct {
		folder, socket   os.FileMode
		member, stranger string
	}{
		{0o755, 0o660, "", join}, {0o755, 0o666, "", ""}, {0o750, 0o666, "", join},
		{0o700, 0o660, dir + " has the mode 700", dir + " has the mode 700"},
		{0o755, 0o640, socket + " has the mode 640", socket + " has the mode 640"},
	} {
		check(errors.Join(os.Chmod(dir, c.folder), os.Chmod(socket, c.socket)))
		cure := func(a account.Account) string {
			text, _, _ := strings.Cut(findObstacle(a, socket), ",")
			return text
		}
		if m, s := cure(member), cure(stranger); m != c.member || s != c.stranger {
			t.Errorf("folder %o, socket %o: member %q, stranger %q", c.folder, c.socket, m, s)
		}
	}
}

func TestCheckAccount_WhileTheSystemCannotBeAsked(t *testing.T) {
	dir := must(os.MkdirTemp("/tmp", "caller"))
	defer os.RemoveAll(dir)
	socket := filepath.Join(dir, "qm.sock")
	check(errors.Join(os.WriteFile(filepath.Join(dir, "id"), []byte("#!/bin/sh\nexit 127\n"), 0o755), os.WriteFile(socket, nil, 0o600), os.Chmod(dir, 0o755)))
	t.Setenv("PATH", dir)
	for _, name := range []string{"daemon", "of-a-directory"} {
		if err := CheckAccount(name, socket); !errors.Is(err, ErrUnchecked) {
			t.Errorf("%s: %v", name, err)
		}
	}
	check(os.Chmod(socket, 0o666))
	if err := CheckAccount("daemon", socket); err != nil {
		t.Errorf("the files in /etc admit the user: %v", err)
	}
}

func TestOtherHost(t *testing.T) {
	t.Parallel()
	name := must(os.Hostname())
	for _, c := range []struct{ own, hosts, want string }{
		{"localhost", "127.0.1.1 ::1 localhost " + name, ""},
		{"localhost", "127.0.0.1 198.51.100.2", "198.51.100.2"},
		{"198.51.100.1", "198.51.100.1 localhost", ""},
		{"mq1", "MQ1", ""},
		{"198.51.100.1", "198.51.100.1 198.51.100.2", "198.51.100.2"},
		{"198.51.100.1", name, name},
	} {
		if got := OtherHost(c.own, strings.Fields(c.hosts)); got != c.want {
			t.Errorf("%+v: %q", c, got)
		}
	}
}

func TestOtherHost_SilentNameServerChangesNothing(t *testing.T) {
	system := lookup
	defer func() { lookup = system }()
	localNames.Clear()
	for i, step := range []struct{ answer, want string }{{"", "alias"}, {"127.0.1.1", ""}, {"", ""}, {"198.51.100.2", "alias"}, {"", "alias"}} {
		lookup = func(context.Context, string, string) ([]netip.Addr, error) {
			if step.answer == "" {
				return nil, context.DeadlineExceeded
			}
			return []netip.Addr{netip.MustParseAddr(step.answer)}, nil
		}
		if got := OtherHost("localhost", []string{"alias"}); got != step.want {
			t.Errorf("step %d: %q", i, got)
		}
	}
}

func TestIsOtherHost_OwnAddressIsLocalUnlessLinkLocal(t *testing.T) {
	t.Parallel()
	for _, a := range must(net.InterfaceAddrs()) {
		ip := a.(*net.IPNet).IP
		if got := Of("198.51.100.1:1414", net.JoinHostPort(ip.String(), "1")).IsOtherHost(); got != ip.IsLinkLocalUnicast() {
			t.Errorf("%s is another host: %v", ip, got)
		}
	}
}

func TestCertificateUser(t *testing.T) {
	t.Parallel()
	with := func(commonName string, names ...asn1.RawValue) *x509.Certificate {
		for i := range names {
			names[i].Class = asn1.ClassContextSpecific
		}
		return &x509.Certificate{Subject: pkix.Name{CommonName: commonName}, Extensions: []pkix.Extension{{Id: alternativeNames, Value: must(asn1.Marshal(names))}}}
	}
	dns, uri := asn1.RawValue{Tag: tagDNS, Bytes: []byte("app.example.com")}, asn1.RawValue{Tag: tagURI, Bytes: []byte("spiffe://shop/app")}
	for want, cert := range map[string]*x509.Certificate{
		"app": with("app", dns), "app.example.com": with("", asn1.RawValue{Tag: 0}, dns, uri), "spiffe://shop/app": with("", uri, dns),
		"10.0.0.2": with("", asn1.RawValue{Tag: tagIP, Bytes: []byte{10, 0, 0, 2}}), "": {},
	} {
		if got := CertificateUser(cert); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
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
