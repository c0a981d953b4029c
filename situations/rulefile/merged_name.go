package rulefile

import "github.com/situationd/situationd/internal/util/yamlfile"

// placeOfName returns the place of a rule's name, or the rule's start if << has taken the name from an earlier rule.
func (s *parsedSituation) placeOfName() yamlfile.Place {
	if at := s.doc.At(s.nameNode); at.Line >= s.Line {
		return at
	}
	return yamlfile.Place{Line: s.Line, Column: s.Column, Length: 1}
}
