package decide

import (
	"slices"
	"sort"
	"strconv"

	"github.com/situationd/situationd/situations/sample"
)

// RowOf returns the row of an item in a sample.
func RowOf(obs *sample.Observation, queue string) (sample.Row, bool) {
	rows := obs.Rows
	if sample.ParseItem(queue).Group != sample.GroupQueue {
		rows = obs.Others
	}
	i := sort.Search(len(rows), func(i int) bool { return rows[i].Queue >= queue }) // BinarySearchFunc would copy each row
	if i == len(rows) || rows[i].Queue != queue {
		return sample.Row{}, false
	}
	return rows[i], true
}

// DepthOf returns the CURDEPTH of a queue, or 0 for another item.
func DepthOf(row *sample.Row) int {
	env, _ := row.QueueAttrs()
	return env.CURDEPTH
}

// ReaderCount returns the IPPROCS of a queue, or 0 for another item.
func ReaderCount(row *sample.Row) int {
	env, _ := row.QueueAttrs()
	return env.IPPROCS
}

// SampledValue reads an attribute from a row. ok is false if the sample has no value.
func SampledValue(row *sample.Row, attr string) (value string, ok bool) {
	if slices.Contains(row.Missing, attr) {
		return "", false
	}
	switch env := row.Env.(type) {
	case sample.Attributes:
		value = queueValue(&env, attr)
	case sample.ChannelAttributes:
		value = channelValue(&env, attr)
	case sample.QMgrAttributes:
		value = qmgrValue(row, &env, attr)
	}
	return value, value != ""
}

func queueValue(env *sample.Attributes, attr string) (value string) {
	switch attr {
	case attrPut:
		value = env.PUT
	case attrRank:
		value = strconv.Itoa(env.CLWLRANK)
	case attrPriority:
		value = strconv.Itoa(env.CLWLPRTY)
	case AttrUseQ:
		value = env.CLWLUSEQ
	}
	return value
}

// channelValue reduces STATUS to stopped or started, because a channel's other states change by
// themselves.
func channelValue(env *sample.ChannelAttributes, attr string) string {
	switch attr {
	case attrWeight:
		return strconv.Itoa(env.CLWLWGHT)
	case attrRank:
		return strconv.Itoa(env.CLWLRANK)
	case attrPriority:
		return strconv.Itoa(env.CLWLPRTY)
	case attrStatus:
		switch env.STATUS {
		case "":
			return ""
		case "STOPPED", "STOPPING":
			return sample.Stopped
		}
		return sample.Started
	}
	return ""
}

func qmgrValue(row *sample.Row, env *sample.QMgrAttributes, attr string) string {
	cluster := ClusterIn(attr)
	switch {
	case env.SUSPEND == "" || (cluster != "" && !slices.Contains(row.Clusters, cluster)):
		return ""
	case cluster == "":
		return env.SUSPEND
	case slices.Contains(row.Suspended, cluster):
		return sample.Yes
	}
	return sample.No
}

// runningOrStarting reports whether a channel runs or is starting, so that START would change nothing.
func runningOrStarting(status string) bool {
	switch status {
	case "RUNNING", "STARTING", "BINDING", "INITIALIZING", "REQUESTING", "SWITCHING":
		return true
	}
	return false
}

// ChannelIsUp reports whether a started channel works. A receiving channel may also be inactive, because
// it waits for its partner.
func ChannelIsUp(row *sample.Row) bool {
	env, ok := row.ChannelAttrs()
	awaitsPartner := env.STATUS == "INACTIVE" && startedByPartner(row.Type)
	return ok && (env.STATUS == "RUNNING" || awaitsPartner)
}

// startedByPartner reports whether a channel of this type is started by its partner.
func startedByPartner(typ string) bool {
	return typ == "RCVR" || typ == "CLUSRCVR" || typ == "SVRCONN" || typ == "RQSTR"
}

// ShowsChange reports whether the sample shows a change. START of a channel that was not stopped
// counts as done once the status differs.
func ShowsChange(row *sample.Row, c Change) bool {
	if env, ok := row.ChannelAttrs(); ok && c.Attr == attrStatus && c.After == sample.Started && c.Before != sample.Stopped {
		return env.STATUS != c.Before && channelValue(&env, attrStatus) == sample.Started
	}
	value, ok := SampledValue(row, c.Attr)
	return ok && value == c.After
}

// Value is an attribute and its value in MQSC's spelling, such as PUT DISABLED or CLWLRANK 0. A
// channel's STATUS is STARTED or STOPPED, and a MODE may accompany STOPPED. A queue manager's
// SUSPEND(C1) is YES or NO.
type Value struct{ Attr, Value string }

// OverlayValues updates a row with values that were read back after the sample was taken.
func OverlayValues(row *sample.Row, known []Value) {
	if len(known) == 0 {
		return
	}
	switch env := row.Env.(type) {
	case sample.Attributes:
		overlayQueue(row, env, known)
	case sample.ChannelAttributes:
		overlayChannel(row, env, known)
	case sample.QMgrAttributes:
		overlayQMgr(row, env, known)
	}
}

func overlayQueue(row *sample.Row, env sample.Attributes, known []Value) {
	row.Instances = slices.Clone(row.Instances)
	updateLocal := func(set func(*sample.Instance)) {
		for i := range row.Instances {
			if row.Instances[i].Local {
				set(&row.Instances[i])
			}
		}
	}
	for _, v := range known {
		n, err := strconv.Atoi(v.Value)
		switch v.Attr {
		case attrPut:
			env.PUT = v.Value
			updateLocal(func(i *sample.Instance) { i.Put = v.Value == enabled })
		case AttrUseQ:
			env.CLWLUSEQ = v.Value
		case attrRank:
			if err == nil {
				env.CLWLRANK = n
				updateLocal(func(i *sample.Instance) { i.ClwlRank = n })
			}
		case attrPriority:
			if err == nil {
				env.CLWLPRTY = n
				updateLocal(func(i *sample.Instance) { i.ClwlPrty = n })
			}
		}
	}
	row.Env = env
}

func overlayChannel(row *sample.Row, env sample.ChannelAttributes, known []Value) {
	for _, v := range known {
		n, err := strconv.Atoi(v.Value)
		switch {
		case v.Attr == attrStatus && v.Value == sample.Stopped:
			env.STATUS = "STOPPED"
		case v.Attr == attrStatus && !runningOrStarting(env.STATUS):
			env.STATUS = "STARTING"
		case err != nil:
		case v.Attr == attrWeight:
			env.CLWLWGHT = n
		case v.Attr == attrRank:
			env.CLWLRANK = n
		case v.Attr == attrPriority:
			env.CLWLPRTY = n
		}
	}
	row.Env = env
}

func overlayQMgr(row *sample.Row, env sample.QMgrAttributes, known []Value) {
	row.Suspended = slices.Clone(row.Suspended)
	for _, v := range known {
		cluster := ClusterIn(v.Attr)
		row.Suspended = slices.DeleteFunc(row.Suspended, func(c string) bool { return c == cluster })
		if v.Value == sample.Yes {
			row.Suspended = append(row.Suspended, cluster)
		}
	}
	env.SUSPEND = sample.No
	if len(row.Suspended) > 0 {
		env.SUSPEND = sample.Yes
	}
	row.Env = env
}
