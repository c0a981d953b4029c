package members

import (
	"crypto/sha256"
	"fmt"

	"github.com/situationd/situationd/internal/util/lastgood"
	"github.com/situationd/situationd/internal/util/yamlfile"
)

// Version is the content of a members file at one time.
type Version struct {
	// Members is nil if the version is invalid.
	Members  []Member
	Problems []yamlfile.Problem
	Text     []byte
	// Sum is a checksum of the text, or of the reason why the file cannot be read.
	Sum [sha256.Size]byte
}

// Err returns the errors of the version as a *yamlfile.Error, or nil.
func (v *Version) Err() error { return yamlfile.AsError(v.Problems) }

// ReadVersion reads a members file. good is the text of its last good version, which is used to detect a
// truncated file. If the content has not changed since last, ReadVersion returns last. good and last may be nil.
func ReadVersion(path string, good []byte, last *Version) *Version {
	data, err := lastgood.Read(path)
	v := &Version{Text: data, Sum: sha256.Sum256(data)}
	if err != nil {
		v.Sum = sha256.Sum256([]byte(err.Error()))
	}
	switch {
	case last != nil && last.Sum == v.Sum:
		return last
	case err != nil:
		v.Problems = []yamlfile.Problem{lastgood.Unreadable(path, err)}
	default:
		v.Problems = lastgood.CheckCut(path, data, good)
		if v.Problems == nil {
			v.Members, v.Problems = Parse(path, data)
		}
	}
	return v
}

// Load reads a members file. If the file has mistakes, the error is a *yamlfile.Error.
func Load(path string) ([]Member, error) {
	data, err := lastgood.Read(path)
	if err != nil {
		return nil, fmt.Errorf("cannot read the members file: %w", err)
	}
	return Decode(path, data)
}

// Decode is Parse for callers that need no warnings. If the text has mistakes, the error is a *yamlfile.Error.
func Decode(name string, data []byte) ([]Member, error) {
	all, problems := Parse(name, data)
	return all, yamlfile.AsError(problems)
}

// HostsIn returns the hosts of a members file. A file that is absent or wrong has none.
func HostsIn(path string) []string {
	all, _ := Load(path)
	return Hosts(all...)
}
