// Package api declares the requests of a queue manager's local applications and their
// results: the calls of the MQI, MQSC commands, samples of queues, instances of cluster
// queues, moves and explanations of a route. The queue manager (qmgr), the protocol of
// its socket (local) and programs that reach a queue manager by other means share them.
//
// The package has only types and constants. Package qmgr executes the requests.
package api
