package wording

// Verdict returns a verdict as people read it. The verdict hold, for which neither the formula nor its
// recovery is true, keeps that name only in JSON, because a hold is something that a person sets.
func Verdict(name string) string {
	if name == "hold" {
		return "not recovered"
	}
	return name
}
