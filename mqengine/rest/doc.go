// Package rest serves the HTTP API of IBM MQ's mqweb server for one embedded queue manager. It covers MQSC
// commands as text and as JSON, the queue manager, queue and channel resources, login, and the messaging API.
// Clients of mqweb, such as autoscalers, configuration tools and curl scripts, work with it unchanged.
//
// Each request becomes an MQSC command or an MQI call on a connection to the queue manager. The package keeps
// no state except for logins. API versions v1, v2 and v3 differ in a few points: v3 has another format for
// message identifiers and adds priority and user properties, and only v1 has the queue, channel and
// subscription resources.
//
// The package has no roles, topics, file transfer or console. All users of the web configuration have
// the same rights. Server.Serve owns the goroutines of its requests.
package rest
