package webconfig

import (
	"context"
	"crypto/sha256"
	"fmt"
	"sync"

	"golang.org/x/crypto/bcrypt"
)

// absentHash is compared with the password of an unknown user, so that response times do not reveal which users exist.
const absentHash = "$2a$10$FaNKIAm6jqyoVwiv9WRdOumie1JpYguRL4qE0IKBXZh5ntvcTCe/e"

// isPassword reports whether password is correct for the named user. It runs bcrypt, so it is slow.
func isPassword(users map[string]string, name, password string) bool {
	hash, known := users[name]
	if !known {
		hash = absentHash
	}
	return bcrypt.CompareHashAndPassword([]byte(hash), []byte(password)) == nil && known
}

// maxLogins limits the cached right logins, and the wrong ones. At the limit, a new login evicts an arbitrary one of its kind.
const maxLogins = 1000

type loginKey [sha256.Size]byte

// logins caches the results of isPassword, which is too slow to call for each request.
type logins struct {
	comparing    chan struct{} // has one slot, so that wrong passwords occupy at most one core
	mu           sync.Mutex
	right, wrong map[loginKey]bool // separate, so that guesses evict no right password
}

func newLogins() *logins {
	return &logins{comparing: make(chan struct{}, 1), right: map[loginKey]bool{}, wrong: map[loginKey]bool{}}
}

// check reports whether the password is right. It returns false if ctx ends before the comparison's turn.
func (l *logins) check(ctx context.Context, users map[string]string, name, password string) bool {
	key := sha256.Sum256(fmt.Appendf(nil, "%q %q %q", name, users[name], password))
	return l.compareOnce(ctx, key, func() bool { return isPassword(users, name, password) })
}

func (l *logins) compareOnce(ctx context.Context, key loginKey, compare func() bool) bool {
	if right, known := l.cached(key); known {
		return right
	}
	select {
	case l.comparing <- struct{}{}:
		defer func() { <-l.comparing }()
	case <-ctx.Done():
		return false
	}
	// All peers log in with the same password, and after a restart they do so together.
	if right, known := l.cached(key); known {
		return right
	}
	right := compare()
	l.store(key, right)
	return right
}

func (l *logins) cached(key loginKey) (right, known bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.right[key], l.right[key] || l.wrong[key]
}

func (l *logins) store(key loginKey, right bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	cache := l.wrong
	if right {
		cache = l.right
	}
	for other := range cache {
		if len(cache) < maxLogins {
			break
		}
		delete(cache, other)
	}
	cache[key] = true
}
