package wording

// Verdict returns the display name of a verdict. The verdict "hold" means that neither the formula nor its
// recovery condition is true. It keeps that name only in JSON, to avoid confusion with the holds that
// operators set.
func Verdict(name string) string {
	if name == "hold" {
		return "not recovered"
	}
	return name
}
