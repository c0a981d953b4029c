package tivoli

import (
	"strings"

	"github.com/situationd/situationd/situations/sample"
)

// unsupported maps the functions that rules cannot express to the reason.
var unsupported = map[string]string{
	"COUNT":    "*COUNT compares a whole sample, and rules judge each item by itself",
	"AVG":      "*AVG compares a whole sample, and rules judge each item by itself",
	"SUM":      "*SUM compares a whole sample, and rules judge each item by itself",
	"MIN":      "*MIN compares a whole sample, and rules judge each item by itself",
	"MAX":      "*MAX compares a whole sample, and rules judge each item by itself",
	"TIME":     "a formula cannot test the time of day (*TIME); write the rule without it, and put its hours in the key during",
	"DATE":     "a formula cannot test the date (*DATE); write the rule without it, and put its hours in the key during",
	"HISTRULE": "*HISTRULE reads Tivoli's history, and situationd keeps none",
}

// attribute is our counterpart of a Tivoli attribute.
type attribute struct {
	ours  string            // an attribute of our formulas, or an expression of several
	words map[string]string // our spelling of Tivoli's values where it differs, in upper case
}

// groups are the attribute groups with one row for each queue, channel or queue manager.
var groups = map[string]sample.Group{
	"Queue_Data": sample.GroupQueue, "Queue_Statistics": sample.GroupQueue,
	"Queue_Status": sample.GroupQueue, "Queue_Definitions": sample.GroupQueue,
	"Channel_Status": sample.GroupChannel, "Channel_Statistics": sample.GroupChannel,
	"Channel_Definitions": sample.GroupChannel,
	"Managers":            sample.GroupQMgr, "Current_Queue_Manager_Status": sample.GroupQMgr,
}

// otherGroups are groups of the MQ agent without a counterpart; a name may end in *.
var otherGroups = []string{
	"Application_*", "Buffer_*", "Channel_*", "Connection_*", "Error_Log", "Listener_*", "Log_*", "Message_*", "MQ_*", "Namelist*",
	"Page_Set*", "Process_*", "Queue_*", "Service*", "Storage_*", "Subscription*", "Topic*", "Cluster_*",
}

// eventGroups are the groups that report single events. eventHints suggests a replacement for some values of
// their attribute Event.
var eventGroups = []string{"MQSeries_Events", "Current_Events"}

var eventHints = map[string]string{
	"Queue_Manager_Not_Active": "the built-in alert Blind covers a queue manager that does not answer",
	"Queue_Depth_High":         "write a rule with the formula percent(CURDEPTH, MAXDEPTH) >= QDEPTHHI",
	"Queue_Full":               "write a rule with the formula CURDEPTH >= MAXDEPTH",
	"Channel_Stopped":          `write a rule that watches channels, with the formula STATUS in ["STOPPED", "RETRYING"]`,
}

var (
	yesNo   = map[string]string{"ON": "YES", "OFF": "NO"}
	allowed = map[string]string{"ALLOWED": "ENABLED", "INHIBITED": "DISABLED"}

	channelStatus = map[string]string{
		"1": "BINDING", "2": "STARTING", "3": "RUNNING", "4": "STOPPING", "5": "RETRYING", "6": "STOPPED", "7": "REQUESTING",
		"8": "PAUSED", "13": "INITIALIZING", "101": "INACTIVE",
	}
	channelType = map[string]string{
		"SENDER": "SDR", "SERVER": "SVR", "RECEIVER": "RCVR", "REQUESTER": "RQSTR", "CLIENT-CONNECTION": "CLNTCONN",
		"SERVER-CONNECTION": "SVRCONN", "CLUSTER-RECEIVER": "CLUSRCVR", "CLUSTER-SENDER": "CLUSSDR", "CLUSRCVR": "CLUSRCVR", "CLUSSDR": "CLUSSDR",
		"1": "SDR", "2": "SVR", "3": "RCVR", "4": "RQSTR", "6": "CLNTCONN", "7": "SVRCONN", "8": "CLUSRCVR", "9": "CLUSSDR",
	}
)

// attributes maps Tivoli's attribute names to ours, by kind of item.
var attributes = map[sample.Group]map[string]attribute{
	sample.GroupQueue: {
		"Queue_Name": {ours: "QUEUE"}, "MQ_Manager_Name": {ours: "QMGR"}, "Cluster": {ours: "CLUSTER"},
		"Queue_Type":  {ours: "TYPE", words: map[string]string{"LOCAL": "QLOCAL", "ALIAS": "QALIAS", "REMOTE": "QREMOTE"}},
		"Input_Opens": {ours: "IPPROCS"}, "Output_Opens": {ours: "OPPROCS"}, "Total_Opens": {ours: "IPPROCS + OPPROCS"},
		"Current_Depth": {ours: "CURDEPTH"}, "Maximum_Depth": {ours: "MAXDEPTH"}, "Percent_Full": {ours: "percent(CURDEPTH, MAXDEPTH)"},
		"Put_Status": {ours: "PUT", words: allowed}, "Get_Status": {ours: "GET", words: allowed},
		"Trigger_Control":    {ours: "TRIGGER", words: yesNo},
		"Queue_Usage":        {ours: "USAGE", words: map[string]string{"TRANSMISSION": "XMITQ"}},
		"Oldest_Message_Age": {ours: "MSGAGE"}, "Uncommitted_Messages": {ours: "UNCOM"},
		"High_Depth_Threshold_Percent": {ours: "QDEPTHHI"},
	},
	sample.GroupChannel: {
		"Channel_Name": {ours: "CHANNEL"}, "MQ_Manager_Name": {ours: "QMGR"},
		"Channel_Type": {ours: "CHLTYPE", words: channelType}, "Channel_Status": {ours: "STATUS", words: channelStatus},
		"Connection_Name": {ours: "CONNAME"}, "In-Doubt_Status": {ours: "INDOUBT"},
		"Transmission_Queue_Messages_Available": {ours: "XQMSGSA"}, "Batches_Complete": {ours: "BATCHES"},
		"Message_Count": {ours: "MSGS"}, "Long_Retries": {ours: "LONGRTS"}, "Cluster_Qmgr_Suspend": {ours: "SUSPEND"},
		"Cluster_Channel_Definition_Type": {ours: "DEFTYPE"},
	},
	sample.GroupQMgr: {
		"MQ_Manager_Name": {ours: "QMGR"}, "DLQ_Depth": {ours: "DEADQDEPTH"}, "Indoubt_Channels": {ours: "INDOUBT"},
		"Channel_Initiator_Status": {ours: "CHINIT"}, "Connection_Count": {ours: "CONNS"},
	},
}

// ownName is the attribute that names the item itself.
var ownName = map[sample.Group]string{
	sample.GroupQueue: "QUEUE", sample.GroupChannel: "CHANNEL", sample.GroupQMgr: "QMGR",
}

// ourAttributes describes the attributes of our formulas, by kind of item.
var ourAttributes = func() map[sample.Group]map[string]sample.Attribute {
	out := map[sample.Group]map[string]sample.Attribute{}
	for _, g := range sample.Groups() {
		out[g] = map[string]sample.Attribute{}
		for _, a := range sample.AttributeTable(g) {
			out[g][a.Name] = a
		}
	}
	return out
}()

// inOtherGroup reports whether name matches one of otherGroups.
func inOtherGroup(name string) bool {
	for _, pattern := range otherGroups {
		head, open := strings.CutSuffix(pattern, "*")
		if name == pattern || (open && strings.HasPrefix(name, head)) {
			return true
		}
	}
	return false
}
