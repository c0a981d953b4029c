package yamlfile

import "strings"

// OrList formats a list as "A, B or C".
func OrList(list []string) string {
	if len(list) < 2 {
		return strings.Join(list, "")
	}
	return strings.Join(list[:len(list)-1], ", ") + " or " + list[len(list)-1]
}

// skipWhile returns the index of the first character, starting at i, for which ok is false.
func skipWhile(runes []rune, i int, ok func(rune) bool) int {
	for i < len(runes) && ok(runes[i]) {
		i++
	}
	return i
}

// isLookalikeSpace reports whether r looks like a plain space but is another character, such as a no-break
// space. YAML does not treat these as white space. Text copied from a web page or a chat often contains them.
func isLookalikeSpace(r rune) bool {
	switch r {
	case 0xa0, 0x2007, 0x202f, 0x3000:
		return true
	}
	return r >= 0x2000 && r <= 0x200a
}
