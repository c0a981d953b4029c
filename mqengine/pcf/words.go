package pcf

// words are the MQSC words of one attribute with their numbers. If two words have the same number, both are
// accepted and the first is shown.
type words []word

type word struct {
	text  string
	value int64
}

func (w words) text(value int64) (string, bool) {
	for i := range w {
		if w[i].value == value {
			return w[i].text, true
		}
	}
	return "", false
}

func (w words) value(text string) (int64, bool) {
	for i := range w {
		if w[i].text == text {
			return w[i].value, true
		}
	}
	return 0, false
}

// Words that many attributes share.
var (
	noYes      = words{{"NO", 0}, {"YES", 1}}
	inhibited  = words{{"ENABLED", 0}, {"DISABLED", 1}}
	enabled    = words{{"DISABLED", 0}, {"ENABLED", 1}, {"EXCEPTION", 2}, {"NODISPLAY", 3}}
	offOn      = words{{"OFF", 0}, {"ON", 1}, {"NONE", -1}, {"QMGR", -3}}
	monitoring = words{{"OFF", 0}, {"LOW", 17}, {"MEDIUM", 33}, {"HIGH", 65}, {"NONE", -1}, {"QMGR", -3}}
	noLimit    = words{{"NOLIMIT", -1}}
	auto       = words{{"AUTO", -1}}
	control    = words{{"QMGR", 0}, {"STARTONLY", 1}, {"MANUAL", 2}}
	services   = words{{"STOPPED", 0}, {"STARTING", 1}, {"RUNNING", 2}, {"STOPPING", 3}, {"RETRYING", 4}}
	recording  = words{{"DISABLED", 0}, {"QUEUE", 1}, {"MSG", 2}}
	images     = words{{"NO", 0}, {"YES", 1}, {"QMGR", 2}}
	properties = words{{"COMPAT", 0}, {"NONE", 1}, {"ALL", 2}, {"FORCE", 3}, {"V6COMPAT", 4}}
	usequeue   = words{{"LOCAL", 0}, {"ANY", 1}, {"QMGR", -3}}
	bindings   = words{{"OPEN", 0}, {"NOTFIXED", 1}, {"GROUP", 2}}
)

// Words of queues.
var (
	queueTypes   = words{{"QLOCAL", 1}, {"QMODEL", 2}, {"QALIAS", 3}, {"QREMOTE", 6}, {"QCLUSTER", 7}, {"ALL", 1001}}
	definedAs    = words{{"PREDEFINED", 1}, {"PERMDYN", 2}, {"TEMPDYN", 3}, {"SHAREDYN", 4}}
	shareOptions = words{{"SHARED", 2}, {"EXCL", 4}}
	clusterTypes = words{{"QLOCAL", 1}, {"QALIAS", 2}, {"QREMOTE", 3}, {"QMGR", 4}}
	dispositions = words{{"QMGR", 0}, {"COPY", 1}, {"SHARED", 2}, {"GROUP", 3}}
	statusTypes  = words{{"HANDLE", 1104}, {"QUEUE", 1105}}
	openTypes    = words{{"ALL", 1}, {"INPUT", 2}, {"OUTPUT", 3}}
	inputTypes   = words{{"NO", 0}, {"SHARED", 1}, {"EXCL", 2}}
	asyncStates  = words{{"NONE", 0}, {"STARTED", 1}, {"STARTWAIT", 2}, {"STOPPED", 3}, {"SUSPENDED", 4}, {"SUSPTEMP", 5}, {"ACTIVE", 6}, {"INACTIVE", 7}}
	readAhead    = words{{"NO", 0}, {"YES", 1}, {"DISABLED", 2}, {"INHIBITED", 3}, {"BACKLOG", 4}}
)

// Words of channels.
var (
	channelTypes = words{{"SDR", 1}, {"SVR", 2}, {"RCVR", 3}, {"RQSTR", 4}, {"ALL", 5}, {"CLNTCONN", 6}, {"SVRCONN", 7},
		{"CLUSRCVR", 8}, {"CLUSSDR", 9}, {"MQTT", 10}, {"AMQP", 11}}
	channelStates = words{{"INACTIVE", 0}, {"BINDING", 1}, {"STARTING", 2}, {"RUNNING", 3}, {"STOPPING", 4}, {"RETRYING", 5}, {"STOPPED", 6},
		{"REQUESTING", 7}, {"PAUSED", 8}, {"DISCONNECTED", 9}, {"INITIALIZING", 13}, {"SWITCHING", 14}}
	substates = words{{"", 0}, {"ENDOFBATCH", 100}, {"SEND", 200}, {"RECEIVE", 300}, {"SERIALIZE", 400}, {"RESYNCH", 500}, {"HEARTBEAT", 600},
		{"SCYEXIT", 700}, {"RCVEXIT", 800}, {"SENDEXIT", 900}, {"MSGEXIT", 1000}, {"MREXIT", 1100}, {"CHADEXIT", 1200}, {"NETCONNECT", 1250},
		{"SSLHANDSHK", 1300}, {"NAMESERVER", 1400}, {"MQPUT", 1500}, {"MQGET", 1600}, {"MQI", 1700}, {"COMPRESS", 1800}}
	compression = words{{"NONE", 0}, {"RLE", 1}, {"ZLIBFAST", 2}, {"ZLIBHIGH", 4}, {"SYSTEM", 8}, {"LZ4FAST", 16}, {"LZ4HIGH", 32},
		{"ANY", 0x0fffffff}, {"", -1}}
	transports      = words{{"LU62", 1}, {"TCP", 2}, {"NETBIOS", 3}, {"SPX", 4}}
	agentTypes      = words{{"PROCESS", 1}, {"THREAD", 2}}
	agentStates     = words{{"STOPPED", 0}, {"NOT RUNNING", 0}, {"RUNNING", 3}}
	speeds          = words{{"NORMAL", 1}, {"FAST", 2}}
	putAuthorities  = words{{"DEF", 1}, {"CTX", 2}, {"ONLYMCA", 3}, {"ALTMCA", 4}}
	certificates    = words{{"REQUIRED", 0}, {"OPTIONAL", 1}}
	deadLetters     = words{{"NO", 1}, {"YES", 2}}
	protections     = words{{"PASSTHRU", 0}, {"REMOVE", 1}, {"ASPOLICY", 2}}
	protocols       = words{{"NONE", 0}, {"SSLV30", 1}, {"TLSV10", 2}, {"TLSV12", 4}, {"TLSV13", 8}}
	instances       = words{{"CURRENT", 1011}, {"SAVED", 1012}, {"SHORT", 1015}}
	senderOrigins   = words{{"CLUSSDR", 1}, {"CLUSSDRA", 2}, {"CLUSRCVR", 3}, {"CLUSSDRB", 4}}
	repositoryTypes = words{{"NORMAL", 0}, {"REPOS", 1}}
)

// Words of connections, processes and the queue manager.
var (
	connectionInfo = words{{"CONN", 1111}, {"HANDLE", 1112}, {"ALL", 1113}}
	connectedAs    = words{{"CICS", 1}, {"IMS", 3}, {"SYSTEM", 7}, {"USER", 25}, {"CHINIT", 30}, {"BATCH", 32}, {"RRSBATCH", 33}, {"SYSTEMEXT", 35}}
	programTypes   = words{{"CICS", 1}, {"MVS", 2}, {"IMS", 3}, {"OS2", 4}, {"DOS", 5}, {"UNIX", 6}, {"DEF", 6}, {"OS400", 8}, {"WINDOWS", 9},
		{"WINDOWSNT", 11}, {"OPENVMS", 12}, {"NSK", 13}, {"NOTESAGENT", 22}, {"USER", 25}}
	objectTypes = words{{"QUEUE", 1}, {"NAMELIST", 2}, {"PROCESS", 3}, {"STGCLASS", 4}, {"QMGR", 5}, {"CHANNEL", 6}, {"AUTHINFO", 7}, {"TOPIC", 8}}
	unitStates  = words{{"NONE", 0}, {"ACTIVE", 1}, {"PREPARED", 2}, {"UNRESOLVED", 3}}
	unitTypes   = words{{"QMGR", 0}, {"CICS", 1}, {"RRS", 2}, {"IMS", 3}, {"XA", 4}}
	qmgrStates  = words{{"STARTING", 1}, {"RUNNING", 2}, {"QUIESCING", 3}, {"STANDBY", 4}}
	platforms   = words{{"MVS", 1}, {"UNIX", 3}, {"OS400", 4}, {"WINDOWSNT", 11}, {"OPENVMS", 12}, {"NSK", 13}, {"APPLIANCE", 28}}
	openOptions = words{{"MQOO_INPUT_AS_Q_DEF", 1}, {"MQOO_INPUT_SHARED", 2}, {"MQOO_INPUT_EXCLUSIVE", 4}, {"MQOO_BROWSE", 8},
		{"MQOO_OUTPUT", 16}, {"MQOO_INQUIRE", 32}, {"MQOO_SET", 64}, {"MQOO_SAVE_ALL_CONTEXT", 128}, {"MQOO_PASS_IDENTITY_CONTEXT", 256},
		{"MQOO_PASS_ALL_CONTEXT", 512}, {"MQOO_SET_IDENTITY_CONTEXT", 1024}, {"MQOO_SET_ALL_CONTEXT", 2048},
		{"MQOO_ALTERNATE_USER_AUTHORITY", 4096}, {"MQOO_FAIL_IF_QUIESCING", 8192}, {"MQOO_BIND_ON_OPEN", 16384},
		{"MQOO_BIND_NOT_FIXED", 32768}, {"MQOO_CO_OP", 131072}, {"MQOO_NO_READ_AHEAD", 524288}, {"MQOO_READ_AHEAD", 1048576},
		{"MQOO_NO_MULTICAST", 2097152}, {"MQOO_BIND_ON_GROUP", 4194304}}
	connectOptions = words{{"MQCNO_FASTPATH_BINDING", 1}, {"MQCNO_HANDLE_SHARE_NONE", 32}, {"MQCNO_HANDLE_SHARE_BLOCK", 64},
		{"MQCNO_HANDLE_SHARE_NO_BLOCK", 128}, {"MQCNO_SHARED_BINDING", 256}, {"MQCNO_ISOLATED_BINDING", 512},
		{"MQCNO_LOCAL_BINDING", 1024}, {"MQCNO_CLIENT_BINDING", 2048}, {"MQCNO_RECONNECT", 16777216},
		{"MQCNO_RECONNECT_DISABLED", 33554432}, {"MQCNO_RECONNECT_Q_MGR", 67108864}}
)
