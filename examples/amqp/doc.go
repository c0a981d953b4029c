// Command amqp is a producer and a consumer that connect to an embedded queue manager with AMQP 1.0.
// client.py does the same in Python, and spring/ has a Spring Boot listener.
//
//	amqp-client put URL QUEUE  sends each line of the standard input
//	amqp-client get URL QUEUE  prints each message, until SIGTERM or SIGINT
//
// MQ_USER and MQ_PASSWORD set a login, and SSL_CERT_FILE the authority for an amqps URL.
// The program exits at the first error, so run the consumer under a service manager that restarts it.
package main
