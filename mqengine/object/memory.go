package object

import (
	"regexp"
	"strconv"
	"strings"
)

const defaultMemoryMiB = 256

// customMemory matches the budget. It is inside CUSTOM, so that IBM MQ and earlier releases still read the definition.
var customMemory = regexp.MustCompile(`(?i)\bNPMEMORY\(\s*([1-9]\d{0,6})\s*\)`)

// NonpersistentMemory returns a queue manager's budget for nonpersistent messages, in bytes.
func (o *Object) NonpersistentMemory() int64 {
	mib := defaultMemoryMiB
	if m := customMemory.FindStringSubmatch(o.Str("CUSTOM")); m != nil {
		mib, _ = strconv.Atoi(m[1]) // seven digits at most
	}
	return int64(mib) << 20
}

// unreadCustom returns the part of CUSTOM that has no effect.
func (o *Object) unreadCustom() string {
	if o.kind == QMgr {
		return strings.TrimSpace(customMemory.ReplaceAllString(o.Str("CUSTOM"), ""))
	}
	_, rest := o.customExpiry()
	return rest
}

func (o *Object) validateMemory() error {
	if strings.Contains(strings.ToUpper(o.unreadCustom()), "NPMEMORY") {
		return &Conflict{ID: "AMQ8425E", Text: "NPMEMORY takes MiB from 1 to 9999999, as in CUSTOM('NPMEMORY(512)')."}
	}
	return nil
}
