package apitype

import (
	"errors"

	"github.com/situationd/situationd/internal/util/safejson"
)

// Protocol numbers the abilities of a daemon's API.
type Protocol int

const (
	// CurrentProtocol is that of this release.
	CurrentProtocol Protocol = 7
	// oldestProtocol is that of the last release. Releases 0.10.0 and 0.11.0 have it too.
	oldestProtocol Protocol = 6
)

// ErrOldDaemon is the refusal of a daemon whose answers this release would misread.
var ErrOldDaemon = errors.New("the daemon's release is older than 0.10.0, and cannot work beside this one; upgrade that daemon, and restart it")

// IsTooOld reports whether a daemon must be refused with ErrOldDaemon.
func (p Protocol) IsTooOld() bool { return p < oldestProtocol }

// StoresAllRules reports whether a daemon stores rules with hours, or with a max_job below a second. One of release
// 0.12.0 does not.
func (p Protocol) StoresAllRules() bool { return p >= 7 }

// MaxEntries limits the entries of a request or a Failure. See safejson.CheckEntries.
const MaxEntries = 100_000

// Failure is the body of an error response.
type Failure struct {
	Error string `json:"error"`
	// UnknownKey is the key of the request that the daemon does not know.
	UnknownKey string `json:"unknown_key,omitempty"`
}

// ReadFailure decodes an error response. The result is zero for a body of another kind.
func ReadFailure(body []byte) Failure {
	var f Failure
	if safejson.Decode(body, &f, MaxEntries) != nil {
		return Failure{}
	}
	return f
}
