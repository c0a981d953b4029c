package object

import (
	"fmt"
	"strings"
)

// Maximum name lengths in MQ.
const (
	MaxName        = 48 // MQ_OBJECT_NAME_LENGTH
	MaxChannelName = 20 // MQ_CHANNEL_NAME_LENGTH
)

// NameLetters are the characters allowed in names, in ascending byte order.
const NameLetters = "%./0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ_abcdefghijklmnopqrstuvwxyz"

// CheckQueueName checks a name of a queue, queue manager, cluster, namelist,
// process or listener: 1 to 48 of A-Z a-z 0-9 . / _ %.
func CheckQueueName(name string) error { return checkName(name, MaxName) }

// CheckChannelName checks a channel's name: the same characters, at most 20.
func CheckChannelName(name string) error { return checkName(name, MaxChannelName) }

// CheckName checks the name of an object of kind k.
func CheckName(k Kind, name string) error { return checkName(name, k.MaxNameLen()) }

// CheckQMID checks a received queue manager identifier. It may have up to 48 name characters and dashes,
// which occur in its date.
func CheckQMID(id string) error {
	if err := checkName(strings.ReplaceAll(id, "-", "_"), MaxName); err != nil {
		return fmt.Errorf("QMID: %w", err)
	}
	return nil
}

func checkName(name string, longest int) error {
	if name == "" {
		return fmt.Errorf("the name is blank: 1 to %d characters are needed", longest)
	}
	if i := strings.IndexFunc(name, func(r rune) bool { return !isNameRune(r) }); i >= 0 {
		r := []rune(name[i:])[0]
		return fmt.Errorf("the name %q holds %q: only A-Z a-z 0-9 . / _ %% are allowed", name, r)
	}
	if len(name) > longest {
		return fmt.Errorf("the name %q has %d characters: at most %d are allowed", name, len(name), longest)
	}
	return nil
}

func isNameRune(r rune) bool {
	return r >= 'A' && r <= 'Z' || r >= 'a' && r <= 'z' || r >= '0' && r <= '9' ||
		r == '.' || r == '/' || r == '_' || r == '%'
}
