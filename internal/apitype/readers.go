package apitype

import "time"

// Readers lists the applications that have a queue open for input.
type Readers struct {
	Queue   string        `json:"queue"`
	Readers []QueueReader `json:"readers"`
}

// QueueReader is one connection that reads a queue.
type QueueReader struct {
	Connection  string `json:"connection"` // as DISPLAY CONN shows it
	Application string `json:"application"`
	PID         int    `json:"pid"`
	User        string `json:"user"`
	Client      string `json:"client"` // the client's address; "" for a program on the queue manager's host
	// IdleSeconds is the time since its last MQGET; null on IBM MQ, which does not show it.
	IdleSeconds *int64 `json:"idle_s"`
	// IdleMS is the time since its last MQGET in milliseconds; null on IBM MQ.
	IdleMS *int64 `json:"idle_ms"`
	// Waiting is set if an MQGET waits for a message, which shows that the reader works.
	Waiting bool `json:"waiting"`
	// UnitOfWork is set if the connection has uncommitted gets or puts.
	UnitOfWork bool `json:"unit_of_work"`
	// Uncommitted is the number of these messages; null on IBM MQ, which does not show it.
	Uncommitted *int `json:"uncommitted"`
	// Since is the start of the open unit of work, or null.
	Since *time.Time `json:"since"`
	// Own is set for a connection of the daemon or of its programs. Such a connection is never ended.
	Own bool `json:"own"`
	// Stopped is set if this request ended the connection.
	Stopped bool `json:"stopped"`
}

// StopRequest selects the connections to end: by their ids, or all readers that have made no MQGET for
// the time idle.
type StopRequest struct {
	Queue       string   `json:"queue"`
	Connections []string `json:"connections"`
	Idle        string   `json:"idle"` // a duration
	Reason      string   `json:"reason"`
}
