package cli

import (
	"regexp"

	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/members"
	"github.com/situationd/situationd/internal/rulecheck"
	"github.com/situationd/situationd/internal/textfile"
)

// membersKey matches the keys of a members file. Such a file is a list, so it has no top-level keys.
var membersKey = regexp.MustCompile(`\b(targets|__qmgr)["']?\s*:`)

func isMembersFile(text []byte) bool { return membersKey.Match(textfile.Unicode(text)) }

func checkMembersFile(name string, text []byte) checked {
	_, problems := members.Parse(name, text)
	return checked{problems: problems, effective: text, files: 1}
}

// addMembersFiles checks the members files that a daemon file names.
func (c *checked) addMembersFiles(cfg *config.Config) error {
	for _, e := range cfg.MemberFiles() {
		text, err := members.Read(e.File)
		if err != nil {
			return err
		}
		c.problems = append(c.problems, checkMembersFile(rulecheck.DisplayName(e.File), text).problems...)
		c.files++
	}
	return nil
}
