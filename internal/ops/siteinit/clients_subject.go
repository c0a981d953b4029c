package siteinit

import (
	"cmp"
	"encoding/hex"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"
)

var (
	// peerTypes has the attribute types that SSLPEER can match.
	peerTypes = strings.Fields("SERIALNUMBER MAIL E UID USERID CN T OU DC O STREET L ST SP S PC C UNSTRUCTUREDNAME UNSTRUCTUREDADDRESS DNQ")
	// opensslTypes has IBM's name for each type that openssl names otherwise.
	opensslTypes = map[string]string{"EMAILADDRESS": "E", "TITLE": "T", "POSTALCODE": "PC", "DNQUALIFIER": "DNQ"}

	opensslHeading = regexp.MustCompile(`^(?i:subject|issuer) *[=:] *`)
	slashAndType   = regexp.MustCompile(`/([\w.]+=)`)
	// firstAttribute matches a type, its value with or without quotes, and the other attributes. Some forms of openssl do
	// not quote the comma in "Example, Inc.".
	firstAttribute = regexp.MustCompile(`^([\w.]+) *= *(?:"([^"]*)"|((?:\\.|, |[^\\"=,;])*?)) *(?:[,;] *([\w.]+ *=.*))?$`)
	valueEscape    = regexp.MustCompile(`\\(x?[[:xdigit:]]{2}|[ ,;+=<>#])`)
	peerValue      = regexp.MustCompile(`^\*?(\\\*|[^\pC\\"*])*\*?$`)
)

// distinguishedName returns a member's value as a filter for SSLPEER, or "" if it has none.
func (r *clientsReader) distinguishedName(m *listedMember, key string) string {
	text := r.text(m, key)
	if text == "" {
		return ""
	}
	filter, err := peerFilter(text)
	if err != nil {
		r.reject(m.at(key), forms[key].help, "%.80q is not valid for %s: %v", text, key, err)
	}
	return filter
}

// peerFilter converts a distinguished name, as IBM MQ or openssl prints it, to the syntax of SSLPEER.
func peerFilter(text string) (string, error) {
	text = opensslHeading.ReplaceAllString(text, "")
	if rest, ok := strings.CutPrefix(text, "/"); ok {
		text = slashAndType.ReplaceAllString(rest, ",$1")
	}
	var attributes, kinds []string
	matchesAll := true
	for text != "" {
		parts := firstAttribute.FindStringSubmatch(text)
		if parts == nil {
			return "", fmt.Errorf("expected TYPE=VALUE at %.40q", text)
		}
		kind := strings.ToUpper(parts[1])
		kind = cmp.Or(opensslTypes[kind], kind)
		value := valueEscape.ReplaceAllStringFunc(parts[2]+parts[3], unescape)
		mayRepeat := kind == "OU" || kind == "DC"
		switch {
		case !slices.Contains(peerTypes, kind), parts[1] == "serialNumber": // IBM's SERIALNUMBER is the certificate's, not the subject's
			return "", fmt.Errorf("IBM MQ cannot match %s, so leave it out", parts[1])
		case slices.Contains(kinds, kind) && !mayRepeat:
			return "", fmt.Errorf("IBM MQ allows only one %s", kind)
		case value == "", !utf8.ValidString(value), !peerValue.MatchString(value):
			return "", fmt.Errorf("%s needs a value of plain text, with * only at its ends", kind)
		}
		matchesAll = matchesAll && strings.Trim(value, "*") == ""
		if strings.ContainsAny(value, ",;=+") || value != strings.TrimSpace(value) {
			value = `"` + value + `"`
		}
		kinds = append(kinds, kind)
		attributes = append(attributes, kind+"="+value)
		text = parts[4]
	}
	if matchesAll {
		return "", errors.New("it would match every certificate")
	}
	return strings.Join(attributes, ","), nil
}

// unescape returns the byte for a match of valueEscape.
func unescape(escape string) string {
	if data, err := hex.DecodeString(strings.TrimPrefix(escape[1:], "x")); err == nil {
		return string(data)
	}
	return escape[1:]
}

// dependsOnOrder reports whether a filter has several OU or DC, which IBM MQ compares in their order.
func dependsOnOrder(filter string) bool {
	return strings.Count(filter, "OU=") > 1 || strings.Count(filter, "DC=") > 1
}
