package cli

import (
	"regexp"
	"testing"

	"github.com/situationd/situationd"
)

func TestVersion_IsTheChangelogsNumber(t *testing.T) {
	t.Parallel()
	const (
		older      = "\n## 0.4.0 (179eb48c, 2026-12-30)\n"
		unreleased = "# Changelog\n\n## 0.5.0 (unreleased)\n" + older
		between    = "0.5.0-dev.20261231001500.g0f2c1f5f"
	)
	clone := BuildInfo{Commit: "0f2c1f5f0123456789", Date: "2026-12-31T00:15:00Z"}
	for name, c := range map[string]struct {
		build                   BuildInfo
		module, changelog, want string
	}{
		"a clone":                 {clone, "v0.0.0-20261231001500-0f2c1f5f0123+dirty", unreleased, between},
		"go install":              {BuildInfo{}, "v0.0.0-20261231001500-0f2c1f5f0123", unreleased, between},
		"go install after a tag":  {BuildInfo{}, "v0.4.1-0.20261231001500-0f2c1f5f0123", unreleased, between},
		"sources without git":     {BuildInfo{}, "(devel)", unreleased, "0.5.0-dev"},
		"a release":               {clone, "v0.5.0", "## 0.5.0 (2027-01-02)\n" + older, "0.5.0"},
		"a release without a tag": {clone, "v0.0.0-20261231001500-0f2c1f5f0123", "## 0.5.0 (2027-01-02)\r\n" + older, "0.5.0"},
		"a minor of two digits":   {clone, "(devel)", "## 0.10.0 (unreleased)\n" + older, "0.10.0-dev.20261231001500.g0f2c1f5f"},
		"a release candidate":     {BuildInfo{}, "v0.5.0-rc1", "## 0.5.0-rc1 (2027-01-02)\n" + older, "0.5.0-rc1"},
	} {
		c.build.addModuleCommit(c.module)
		if got := c.build.versionIn(c.changelog); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}

// Below a heading without a number, new work would carry the version of the last release.
func TestVersion_TheChangelogBeginsWithANumber(t *testing.T) {
	t.Parallel()
	first := regexp.MustCompile(`(?m)^## .*`).FindString(situationd.Changelog)
	if !regexp.MustCompile(`^## \d+\.\d+\.\d+\S* \((unreleased|.*\d{4}-\d\d-\d\d)\)$`).MatchString(first) {
		t.Errorf(`the changelog begins with %q; write "## 1.2.0 (unreleased)" or "## 1.2.0 (2027-01-02)"`, first)
	}
}
