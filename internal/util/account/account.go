package account

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/user"
	"regexp"
	"strconv"
	"strings"
)

// Account is a user with all of its groups. The ids are decimal numbers.
type Account struct {
	Name, UID, GID string
	Groups         map[string]string // the names by their ids; a name may be blank
}

// ErrUnknown means that there is no such account. Any other error means that the system could not be asked.
var ErrUnknown = errors.New("no such account")

// Lookup returns the account with a name or a user id. If the system cannot be asked, it returns what the files in
// /etc have, together with the error.
func Lookup(nameOrID string) (Account, error) {
	text, err := ask("id", "--", nameOrID)
	if a, ok := parseID(text); ok {
		return a, nil
	}
	a, fileErr := inFiles(nameOrID) // a minimal image has no id, and that of BusyBox takes no number
	if err == nil {
		err = fileErr
	}
	if err != nil {
		return a, fmt.Errorf("look up the user %s: %w", nameOrID, err)
	}
	return a, nil
}

// The patterns match the output of id, which POSIX prescribes: uid=5(shop) gid=5(shop) groups=5(shop),9(domain users).
var (
	idLine  = regexp.MustCompile(`^uid=(\d+)\((.+?)\) gid=(\d+).*? groups=(.*)`)
	idGroup = regexp.MustCompile(`(\d+)(?:\((.*?)\))?(?:,|$| \w+=.*)`)
)

func parseID(text string) (Account, bool) {
	line := idLine.FindStringSubmatch(text)
	if line == nil {
		return Account{}, false
	}
	a := Account{UID: line[1], Name: line[2], GID: line[3], Groups: map[string]string{line[3]: ""}}
	for _, group := range idGroup.FindAllStringSubmatch(line[4], -1) {
		a.Groups[group[1]] = group[2]
	}
	return a, true
}

func inFiles(nameOrID string) (Account, error) {
	find := user.Lookup
	if _, err := strconv.Atoi(nameOrID); err == nil {
		find = user.LookupId
	}
	u, err := find(nameOrID)
	if _, isUnreadable := errors.AsType[*fs.PathError](err); isUnreadable && !errors.Is(err, fs.ErrNotExist) {
		return Account{}, err
	}
	if err != nil {
		return Account{}, ErrUnknown
	}
	a := Account{Name: u.Username, UID: u.Uid, GID: u.Gid, Groups: map[string]string{u.Gid: ""}}
	ids, err := u.GroupIds()
	if errors.Is(err, fs.ErrNotExist) {
		return a, nil
	}
	for _, id := range ids {
		a.Groups[id] = GroupName(id)
	}
	return a, err
}

// IsInGroup reports whether the account has the group with that name.
func (a Account) IsInGroup(name string) bool {
	for _, group := range a.Groups {
		if group == name {
			return true
		}
	}
	return false
}

// Name returns the name of a user, or "" if that is unknown. It starts no program for a user in /etc/passwd.
func Name(uid int) string {
	id := strconv.Itoa(uid)
	if u, err := user.LookupId(id); err == nil {
		return u.Username
	}
	a, _ := Lookup(id) // a is blank after an error
	return a.Name
}

// Describe returns the name of a user for a journal or a message, or else its id.
func Describe(uid int) string { return cmp.Or(Name(uid), "uid "+strconv.Itoa(uid)) }

// OwnName returns the name of this process's user, or "" if that is unknown.
func OwnName() string { return Name(os.Getuid()) }

// GroupName returns the name of a group, or its id if it has none.
func GroupName(gid string) string {
	if g, err := user.LookupGroupId(gid); err == nil {
		return g.Name
	}
	text, _ := ask("getent", "group", gid) // text is blank after an error
	if name, _, ok := strings.Cut(text, ":"); ok {
		return name
	}
	return gid
}
