package lease

import (
	"crypto/rand"
	"encoding/hex"
	"os"
	"strings"

	"github.com/situationd/situationd/ibmmq"
)

// ownerLength is the number of characters of an owner, and of the part of the token that the entry stores.
const ownerLength = 12

// identity distinguishes a daemon from its earlier runs, and from daemons on copies of its folder.
type identity struct {
	owner        string // random for each run
	token, place string // see Options
	host         string
}

func newIdentity(token, place string) identity {
	host, err := os.Hostname()
	if err != nil {
		host = "another host"
	}
	random := make([]byte, ownerLength/2)
	_, _ = rand.Read(random) // never fails
	return identity{owner: hex.EncodeToString(random), token: token[:min(ownerLength, len(token))], place: place, host: host}
}

func (id *identity) home() string { return id.token + "." + id.place }

// hasSameToken reports whether an entry was written from this folder or from a copy of it.
func (id *identity) hasSameToken(t *ibmmq.Turn) bool {
	return t.Owner != "" && (t.Owner == id.token || strings.HasPrefix(t.Home, id.token+"."))
}

// hasSamePlace reports whether an entry with the same token was written from this folder rather than a copy.
// Its writer has then ended, because only one process can lock the folder. Earlier versions record only the
// host.
func (id *identity) hasSamePlace(t *ibmmq.Turn) bool {
	return t.Home == id.home() || (t.Home == "" && t.Host == id.host)
}
