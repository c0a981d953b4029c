package packaging

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"
)

// defaults has the start of the SHA-256 of each text that a file of the folder etc has had in a package.
// An upgrade leaves /etc/situationd alone, so a host can have any of them.
var defaults = map[string][]string{
	"members.yaml":    {"94ac91893676f8e5"},
	"peer.password":   {"e3b0c44298fc1c14"},
	"rules.yaml":      {"07187a14aea0864b", "467a8212a8e5ed7f", "8916e08aa2e84424", "0485a2e5582a0ea1"},
	"situationd.yaml": {"79fe7d0312cfc4a9", "04946efa2dcf336d", "efead47db24946be", "a50a25384f2c2fce"},
	"survey.yaml":     {"19071e9112231d4e", "04621aeff3188dfc"},
	"web.yaml":        {"cefb84f2a958211c", "0c1a3e6b49945714", "fb150f8561db4981", "4e47e5debdc11188"},
}

// IsDefault reports whether text is the unedited file of that name, as this release or an earlier one installs it.
func IsDefault(name string, text []byte) bool {
	return slices.Contains(defaults[name], fingerprint(text))
}

func fingerprint(text []byte) string {
	sum := sha256.Sum256(text)
	return hex.EncodeToString(sum[:8])
}
