package rulefile

import "github.com/situationd/situationd/internal/util/yamlfile"

// helpVersion1 names the defaults of version 1. With only the number changed, an availability rule would stop moving messages.
const helpVersion1 = `write version: 3, and write out each default of version 1 that you need:
in an availability rule: redistribute: true, or no message moves
in an availability rule: alert: never, or it warns; leave out sample and for, which follow from max_wait
in a custom rule: sample: 5m and for: 1 sample; on IBM MQ sample: 30s and for: 2m
in redistribute: backed_out: true; on IBM MQ also rate: 100 and limit: 10000
CHANGELOG.md lists all differences`

// checkVersion checks the version of the file. Versions 2 and 3 mean the same.
func (l *loader) checkVersion(top yamlfile.Entries) {
	const help = "write: version: 3"
	n := top.Get("version")
	if n == nil {
		l.Fail(yamlfile.StartOf(l.Root), "missing", help, "the file has no version")
		return
	}
	switch text, ok := l.Scalar(n, "version", help); {
	case !ok, text == "2", text == "3":
	case text == "1":
		l.Fail(l.At(n), "version", helpVersion1, "version 1 is no longer read; write version: 3, and write out its defaults: redistribute, sample, for, backed_out, rate and limit")
	default:
		l.Fail(l.At(n), "version", help, "this release reads version 3, not %s", text)
	}
}
