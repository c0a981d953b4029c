package doctor

import (
	"fmt"
	"slices"
	"strings"

	"github.com/situationd/situationd/mqengine/api"
)

// OlderRelease returns a note if an embedded queue manager runs an older release than this program, or else "". status
// is its QMSTATUS, or nil. A package leaves members running, so a changed default would otherwise surprise weeks later.
func OlderRelease(status map[string]string) string {
	release := strings.TrimPrefix(strings.TrimSpace(status["INSTDESC"]), api.ReleasePrefix)
	if status == nil || slices.Compare(releaseNumbers(release), releaseNumbers(api.Release)) >= 0 {
		return ""
	}
	if release == "" {
		release = "0.12.0 or an earlier one" // they name none
	}
	return fmt.Sprintf("the queue manager still runs release %s, but its daemon runs %s; read \"Action required\" in the changelog, and then restart the queue manager",
		release, api.Release)
}

// releaseNumbers returns the three numbers of a release. Those that a text lacks are 0.
func releaseNumbers(release string) []int {
	n := make([]int, 3)
	_, _ = fmt.Sscanf(release, "%d.%d.%d", &n[0], &n[1], &n[2])
	return n
}
