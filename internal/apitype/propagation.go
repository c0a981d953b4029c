package apitype

// Propagation is the answer of /api/v1/propagation. It lists the queue managers that know the current
// values of the local instance of a queue.
type Propagation struct {
	Queue string `json:"queue"`
	// SeenBy and UnseenBy list the other queue managers. Both are empty if this is unknown.
	SeenBy   []string `json:"seen_by"`
	UnseenBy []string `json:"unseen_by"`
}
