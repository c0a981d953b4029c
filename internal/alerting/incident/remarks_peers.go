package incident

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/situationd/situationd/internal/util/wording"
)

// maxRemarkName limits the name and the reason of a remark, in characters.
const maxRemarkName = 256

// isForeign reports whether the table cannot render a remark. A name that begins with a dash would be a flag of its command.
func isForeign(r Remark) bool {
	_, isKnown := remarkRanks[r.Code]
	return !isKnown || strings.HasPrefix(r.Name, "-")
}

// chooseWords keeps either the remarks of a symptom, or the sentences that its daemon has made of them.
func (s *Symptom) chooseWords() {
	s.Remarks = cleanRemarks(s.Remarks)
	s.Diagnosed = s.Diagnosed && !slices.ContainsFunc(s.Remarks, isForeign)
	if s.Diagnosed {
		s.Did, s.Also = "", ""
		s.Helps = s.Step
	} else {
		s.Did = cmp.Or(s.Did, quoteCodes(s.Remarks))
		s.Remarks = nil
	}
	hasAdvice := !s.Diagnosed && s.Helps != ""
	hasMoveStep := hasAdvice || s.hasRemark(ByHand) || s.hasRemark(ByHandDry)
	if isMovable(s) && !hasMoveStep {
		s.Remarks = append(s.Remarks, Remark{Code: moveBackedOut})
	}
}

func isMovable(s *Symptom) bool { return s.Movable && s.BackedOut > 0 && !s.Nowhere }

// quoteCodes describes the remarks of a daemon that has sent no sentences for them.
func quoteCodes(list []Remark) (text string) {
	for _, r := range list {
		code := strconv.Quote(wording.Plain(string(r.Code), maxName))
		text = sentences(text, joinNonEmpty(": ", "Its daemon reports "+code, r.Detail)+".")
	}
	return text
}

func cleanRemarks(list []Remark) []Remark {
	out := slices.Clone(list[:min(len(list), maxList)])
	for i := range out {
		r := &out[i]
		for _, text := range []*string{&r.Name, &r.Member, &r.By, &r.Reason} {
			*text = wording.Plain(*text, maxRemarkName)
		}
		r.Detail = strings.TrimSuffix(wording.Plain(r.Detail, maxSentence), ".")
		r.Count = min(max(r.Count, 0), maxNumber)
		r.Until = r.Until.UTC()
	}
	return out
}
