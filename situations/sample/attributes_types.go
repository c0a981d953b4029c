package sample

// The attributes that remote queues and aliases have in their own definitions.
var (
	RemoteAttrs = QueueTable.Bits("QUEUE", "QMGR", "CLUSTER", "TYPE", "DESCR", "PUT", "DEFBIND", "DEFPRTY", "DEFPSIST", "CLWLRANK", "CLWLPRTY")
	AliasAttrs  = RemoteAttrs | QueueTable.Bits("GET")
)

// NamesOutside returns the names of the attributes whose bits are not set in a mask.
func (t *Table) NamesOutside(mask uint64) (names []string) {
	for _, a := range t.Select(^mask) {
		names = append(names, a.Name)
	}
	return names
}
