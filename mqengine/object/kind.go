package object

import "strings"

// KindSet is a set of kinds.
type KindSet uint32

// Of returns the set of the given kinds.
func Of(kinds ...Kind) KindSet {
	var s KindSet
	for _, k := range kinds {
		s |= 1 << k
	}
	return s
}

// Has reports whether k is in the set.
func (s KindSet) Has(k Kind) bool { return s&(1<<k) != 0 }

// Kinds lists the set in ascending order.
func (s KindSet) Kinds() []Kind {
	var out []Kind
	for k := QLocal; k <= QMgr; k++ {
		if s.Has(k) {
			out = append(out, k)
		}
	}
	return out
}

// kindWords holds each kind's TYPE or CHLTYPE value, or its noun if the object has neither.
var kindWords = [...]string{
	QLocal: "QLOCAL", QAlias: "QALIAS", QRemote: "QREMOTE", QModel: "QMODEL",
	Sender: "SDR", Receiver: "RCVR", ClusSdr: "CLUSSDR", ClusRcvr: "CLUSRCVR", SvrConn: "SVRCONN",
	Namelist: "NAMELIST", Process: "PROCESS", Listener: "LISTENER", QMgr: "QMGR",
}

// String returns MQ's word for the kind, such as QLOCAL, SDR or NAMELIST, or "" for KindNone.
func (k Kind) String() string {
	if int(k) < len(kindWords) {
		return kindWords[k]
	}
	return ""
}

// ParseKind returns the kind whose String is word, ignoring case, or KindNone.
func ParseKind(word string) Kind {
	word = strings.ToUpper(word)
	for k := QLocal; k <= QMgr; k++ {
		if kindWords[k] == word {
			return k
		}
	}
	return KindNone
}

// Noun returns the MQSC noun for objects of this kind, such as QLOCAL, CHANNEL or QMGR.
func (k Kind) Noun() string {
	if k.IsChannel() {
		return "CHANNEL"
	}
	return k.String()
}

// NameKeyword returns the key under which DISPLAY shows the object's name, such as QUEUE, CHANNEL or QMNAME.
func (k Kind) NameKeyword() string {
	switch {
	case k.IsQueue():
		return "QUEUE"
	case k.IsChannel():
		return "CHANNEL"
	case k == QMgr:
		return "QMNAME"
	}
	return k.String()
}

// MaxNameLen returns the maximum name length for objects of this kind.
func (k Kind) MaxNameLen() int {
	if k.IsChannel() {
		return MaxChannelName
	}
	return MaxName
}
