package tivoli

import (
	"fmt"
	"regexp"
	"strings"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/ianaindex"

	"github.com/situationd/situationd/internal/util/textfile"
)

var declared = regexp.MustCompile(`^\s*<\?xml[^>]*\bencoding\s*=\s*["']([^"']+)["']`)

// decode returns the text of a file in Unicode, or in the code page that its XML declaration names. A byte
// order mark overrides the declaration.
func decode(data []byte) (string, error) {
	if m := declared.FindSubmatch(data); m != nil && !strings.HasPrefix(strings.ToUpper(string(m[1])), "UTF") {
		page := codePage(string(m[1]))
		if page == nil {
			return "", fmt.Errorf("its encoding %s is not known here; save it as UTF-8", m[1])
		}
		var err error
		if data, err = page.NewDecoder().Bytes(data); err != nil {
			return "", err
		}
	}
	return textfile.Decode(data)
}

// codePage returns the encoding with this name, or nil if it is unknown.
func codePage(name string) encoding.Encoding {
	if page, err := htmlindex.Get(name); err == nil {
		return page
	}
	if page, err := ianaindex.IANA.Encoding(name); err == nil && page != nil {
		return page
	}
	return nil
}
