// Package amqpport opens the AMQP port of an embedded queue manager for strmqm, cluster start and the daemon.
//
// Package config checks the settings, webconfig applies the file of users and certificates, and mqengine has the
// protocol. Port.Start owns the goroutines, and Port.Close waits for them.
package amqpport
