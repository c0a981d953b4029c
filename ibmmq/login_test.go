package ibmmq

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/mqengine/mqi"
)

// attempts calls Try every five seconds, like a daemon, and counts the logins that Try allows.
func attempts(l *Login, during time.Duration, answer error) (n int, last error) {
	for end := time.Now().Add(during); time.Now().Before(end); time.Sleep(5 * time.Second) {
		last = l.Try(func() error { n++; return answer })
	}
	return n, last
}

func TestLogin_RefusedPassword_IsRarelySentAgain(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		l := &Login{PasswordFile: filepath.Join(t.TempDir(), "password")}
		refused := mqi.Errorf("MQCONNX", "QM1", mqi.MQRC_NOT_AUTHORIZED, "wrong password")
		if n, err := attempts(l, 30*time.Minute, refused); n != 3 || !errors.Is(err, ErrLoginPaused) || mqi.ReasonOf(err) != mqi.MQRC_NOT_AUTHORIZED {
			t.Errorf("%d logins in half an hour, %v", n, err)
		}
		if n, _ := attempts(l, 2*time.Hour, refused); n != 4 {
			t.Errorf("%d logins in the next two hours", n)
		}
		if err := os.WriteFile(l.PasswordFile, []byte("new"), 0o600); err != nil {
			t.Fatal(err)
		}
		if n, err := attempts(l, time.Second, nil); n != 1 || err != nil {
			t.Errorf("a new password is tried %d times: %v", n, err)
		}
	})
}

func TestLogin_OtherFailures_AreNotPaused(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		for _, c := range []struct {
			file, op string
			reason   mqi.Reason
		}{
			{"password", "MQCONNX", mqi.MQRC_Q_MGR_NOT_AVAILABLE},
			{"password", "MQOPEN", mqi.MQRC_NOT_AUTHORIZED},
			{"password", opDisplayQMgr, mqi.MQRC_NOT_AUTHORIZED},
			{"", "MQCONNX", mqi.MQRC_NOT_AUTHORIZED},
		} {
			if n, _ := attempts(&Login{PasswordFile: c.file}, time.Minute, mqi.Errorf(c.op, "", c.reason, "no")); n != 12 {
				t.Errorf("%+v: %d attempts in a minute", c, n)
			}
		}
	})
}
