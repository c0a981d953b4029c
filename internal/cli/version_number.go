package cli

import (
	"regexp"
	"time"
)

// releaseHeading matches a changelog's heading such as "## 0.5.0 (unreleased)" or "## 0.5.0-rc1 (2027-01-02)".
var releaseHeading = regexp.MustCompile(`(?m)^## (\d+\.\d+\.\d+\S*)(?i:( \(unreleased\))?)`)

// pseudoVersion matches the time and the commit in the version that Go gives to a commit without a tag.
var pseudoVersion = regexp.MustCompile(`[-.](\d{14})-([0-9a-f]{12})(?:\+dirty)?$`)

const (
	versionTime  = "20060102150405"
	shortCommit  = 8
	betweenLabel = "-dev"
)

// addModuleCommit takes the commit from the module's version. After go install, nothing else names it.
func (b *BuildInfo) addModuleCommit(moduleVersion string) {
	found := pseudoVersion.FindStringSubmatch(moduleVersion)
	if b.Commit != "" || found == nil {
		return
	}
	if at, err := time.Parse(versionTime, found[1]); err == nil {
		b.Date = at.Format(time.RFC3339)
		b.Commit = found[2]
	}
}

// versionIn returns the newest number of the changelog. Before its release, the time and the commit follow, so
// that a package manager sorts such builds by age, and before the release.
func (b *BuildInfo) versionIn(changelog string) string {
	heading := releaseHeading.FindStringSubmatch(changelog)
	if heading == nil {
		return "unknown"
	}
	number, isReleased := heading[1], heading[2] == ""
	if isReleased {
		return number
	}
	at, err := time.Parse(time.RFC3339, b.Date)
	if err != nil || len(b.Commit) < shortCommit {
		return number + betweenLabel
	}
	return number + betweenLabel + "." + at.UTC().Format(versionTime) + ".g" + b.Commit[:shortCommit]
}
