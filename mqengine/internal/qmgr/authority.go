package qmgr

import (
	"slices"
	"strings"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/object"
)

// Object types of authority records.
const (
	authQMgr     = "QMGR"
	authQueue    = "QUEUE"
	authRemote   = "RQMNAME"
	authChannel  = "CHANNEL"
	authNamelist = "NAMELIST"
	authListener = "LISTENER"
	authProcess  = "PROCESS"
)

// selfProfile is the profile of the records about the queue manager itself.
const selfProfile = "SELF"

// The rights that ALLMQI and ALLADM expand to. ALL expands to both lists; CRT is in neither.
var (
	mqiRights   = []string{"ALTUSR", "BROWSE", "CONNECT", "GET", "INQ", "PASSALL", "PASSID", "PUT", "SET", "SETALL", "SETID"}
	adminRights = []string{"CHG", "CLR", "CTRL", "CTRLX", "DLT", "DSP"}
)

// authority is the set of authority records of one principal. It follows the rules of IBM MQ's
// object authority manager with ClusterQueueAccessControl=RQMName. The only group of a
// principal is the one with the same name.
type authority struct {
	principal string
	catalog   *catalog
	records   []authorityRecord // nil until a check needs them; most calls need no check
}

type authorityRecord struct {
	objType, profile string
	group            bool
	rights           []string // as defined, so ALL is not expanded
}

func (k *catalog) authorityOf(principal string) *authority {
	return &authority{principal: principal, catalog: k}
}

func (k *catalog) authorityRecords(principal string) []authorityRecord {
	records := make([]authorityRecord, 0, len(k.inert.byKey))
	for _, d := range k.inert.byKey {
		group := d.Value("GROUP") == principal
		if d.Noun != "AUTHREC" || (!group && d.Value("PRINCIPAL") != principal) {
			continue
		}
		r := authorityRecord{objType: d.Value("OBJTYPE"), profile: d.Value("PROFILE"), group: group, rights: authList(d)}
		if strings.EqualFold(r.profile, selfProfile) {
			r.profile = selfProfile // dmpmqcfg writes it in lower case
		}
		records = append(records, r)
	}
	return records
}

func authList(d *object.Inert) []string {
	for _, a := range d.Attrs {
		if a.Keyword == "AUTHLIST" {
			return a.Values
		}
	}
	return nil
}

func expandRights(list []string) []string {
	var out []string
	for _, right := range list {
		switch right {
		case "ALL":
			out = slices.Concat(out, mqiRights, adminRights)
		case "ALLMQI":
			out = append(out, mqiRights...)
		case "ALLADM":
			out = append(out, adminRights...)
		case "NONE":
		default:
			out = append(out, right)
		}
	}
	return out
}

// rights lists the rights on one object, sorted. Only the most specific profile counts, once
// for the principal and once for its group. CRT applies to a whole type, whatever its profile.
func (a *authority) rights(objType, name string) []string {
	if objType == authQMgr {
		name = selfProfile
	}
	if q := a.catalog.queues[name]; objType == authQueue && q != nil && q.creator == a.principal {
		return slices.Sorted(slices.Values(expandRights([]string{"ALL"})))
	}
	if a.records == nil {
		a.records = a.catalog.authorityRecords(a.principal)
	}
	var out []string
	best := map[bool]*authorityRecord{}
	for i := range a.records {
		r := &a.records[i]
		if r.objType != objType {
			continue
		}
		if slices.Contains(r.rights, "CRT") {
			out = append(out, "CRT")
		}
		if other := best[r.group]; profileMatches(r.profile, name) && (other == nil || moreSpecific(r.profile, other.profile)) {
			best[r.group] = r
		}
	}
	for _, r := range best {
		out = append(out, expandRights(r.rights)...)
	}
	slices.Sort(out)
	return slices.Compact(out)
}

func (a *authority) allows(objType, name string, wanted ...string) bool {
	have := a.rights(objType, name)
	return !slices.ContainsFunc(wanted, func(right string) bool { return !slices.Contains(have, right) })
}

// openRights are the rights that the options of MQOPEN need.
var openRights = []struct {
	options int32
	right   string
}{
	{mqi.MQOO_INPUT, "GET"}, {mqi.MQOO_BROWSE, "BROWSE"}, {mqi.MQOO_OUTPUT, "PUT"}, {mqi.MQOO_INQUIRE, "INQ"}, {mqi.MQOO_SET, "SET"},
	{mqi.MQOO_PASS_IDENTITY_CONTEXT, "PASSID"}, {mqi.MQOO_PASS_ALL_CONTEXT, "PASSALL"},
	{mqi.MQOO_SET_IDENTITY_CONTEXT, "SETID"}, {mqi.MQOO_SET_ALL_CONTEXT, "SETALL"},
}

// allowsOpen checks the name that is opened: an alias, not its target.
func (a *authority) allowsOpen(od *mqi.OD, options int32) bool {
	var wanted []string
	for _, o := range openRights {
		if options&o.options != 0 {
			wanted = append(wanted, o.right)
		}
	}
	switch q := a.catalog.queues[od.ObjectName]; {
	case od.ObjectType == typeQMgr:
		return a.allows(authQMgr, "", wanted...)
	case od.ObjectQMgrName != "" && od.ObjectQMgrName != a.catalog.name:
		return a.allows(authRemote, od.ObjectQMgrName, wanted...)
	case q != nil && q.def.Kind() == object.QModel:
		wanted = append(wanted, "DSP")
	}
	return a.allows(authQueue, od.ObjectName, wanted...)
}

// allowsCall checks an MQI call. Commands are checked when they run, and a call with a
// handle was checked when the handle was opened.
func (a *authority) allowsCall(req api.Request) bool {
	switch req := req.(type) {
	case api.OpenReq:
		return a.allowsOpen(&req.OD, req.Options)
	case api.PutReq:
		return a.allowsCall(&req)
	case *api.PutReq:
		return req.Handle != 0 || a.allowsOpen(&req.OD, mqi.MQOO_OUTPUT|impliedOpenOptions(req.PMO.Options))
	case api.MoveReq:
		return a.allows(authQueue, req.From, "GET") && a.allows(authQueue, req.To, "PUT", "PASSALL")
	}
	return true
}

// impliedOpenOptions are the open options that the context options of MQPUT1 imply.
func impliedOpenOptions(put int32) (open int32) {
	for pmo, oo := range map[int32]int32{
		mqi.MQPMO_PASS_IDENTITY_CONTEXT: mqi.MQOO_PASS_IDENTITY_CONTEXT, mqi.MQPMO_PASS_ALL_CONTEXT: mqi.MQOO_PASS_ALL_CONTEXT,
		mqi.MQPMO_SET_IDENTITY_CONTEXT: mqi.MQOO_SET_IDENTITY_CONTEXT, mqi.MQPMO_SET_ALL_CONTEXT: mqi.MQOO_SET_ALL_CONTEXT,
	} {
		if put&pmo != 0 {
			open |= oo
		}
	}
	return open
}

// profileMatches reports whether a profile covers a name. Periods separate qualifiers: ? and *
// match within one qualifier, and ** matches any number of them.
func profileMatches(profile, name string) bool {
	wanted, have := strings.Split(profile, "."), strings.Split(name, ".")
	if i := slices.Index(wanted, "**"); i >= 0 {
		if len(have) < len(wanted)-1 {
			return false
		}
		have = slices.Delete(have, i, i+len(have)-len(wanted)+1)
		wanted = slices.Delete(wanted, i, i+1)
	}
	return slices.EqualFunc(wanted, have, qualifierMatches)
}

// qualifierMatches backtracks only to the last star, so its cost is the product of the lengths.
func qualifierMatches(pattern, name string) bool {
	p, n, star, mark := 0, 0, -1, 0
	for n < len(name) {
		switch {
		case p < len(pattern) && pattern[p] == '*':
			star, mark = p, n
			p++
		case p < len(pattern) && (pattern[p] == '?' || pattern[p] == name[n]):
			p, n = p+1, n+1
		case star >= 0:
			mark++
			p, n = star+1, mark
		default:
			return false
		}
	}
	return strings.Trim(pattern[p:], "*") == ""
}

// specificity maps wildcards to bytes that sort after every character of a name.
var specificity = strings.NewReplacer("**", "\xff", "*", "\xfe", "?", "\xfd")

// moreSpecific compares two profiles from the left: a character beats ?, ? beats *, * beats **.
func moreSpecific(a, b string) bool { return specificity.Replace(a) < specificity.Replace(b) }
