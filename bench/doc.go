// Command bench compares situationd with other brokers that give the same guarantee, in one run on one
// machine. A put counts once its answer confirms that the message would survive a power failure. bench is a
// separate module so that the product does not depend on the other brokers' client libraries.
//
// `bench suite` starts the servers on loopback, runs interleaved rounds, and counts each server's syncs with
// strace. A round with too few syncs for its answers is void. The suite prints medians and ratios next to
// the goals; run.sh builds the programs that it needs. `bench channel` and `bench redistribute` compare
// transfers between queues. `bench outages` and `bench throughput` run the Java clients in jms/ over AMQP 1.0,
// beside Artemis; amqp.sh builds them. Each of the other modes is a client that runs as a separate process.
// Labels such as G1 and G7 identify the benchmarks in the output. README.md has the results.
package main
