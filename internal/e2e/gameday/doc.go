// Package gameday plays outages of an MQ cluster and measures how long requests wait: without a
// watchdog, with a model of IBM's sample AMQSCLM, with situationd, with an ideal watchdog, and with one
// shared queue. `make gameday` runs it; docs/contributing/gameday.md has the method, the targets and the limits.
//
// A play is one run of one outage with one of these contenders; a game is all plays of one outage.
// Each play runs in a testing/synctest bubble, so time is virtual and all code is in test files. The
// daemons are the real ones, with real files and the defaults that users get. Only
// IBM's library and the processes are replaced: embedded queue managers answer the MQI calls.
// driver_test.go chooses between that library and `connect: local`. child_test.go gives a play its seeded schedule.
//
// At every sample, console_test.go compares the headline and the destinations of each console with the cluster.
//
// never_worse_test.go runs situationd protect on a random site, and compares its day with the same day without daemons.
// never_worse_shapes_test.go does the like for a dead reader in a random shape of clusters, which shapes_test.go draws.
// noise_play_test.go checks the converse: the rescue survives the ordinary disturbances that noise_test.go draws.
//
// max_job_test.go plays readers that keep a message under `protect --max-job`.
//
// Start with outages_test.go, workloads_test.go, production_test.go, hazards_test.go, way_test.go, frameworks_test.go,
// reader_faults_test.go, formulas_test.go, expiry_test.go, large_test.go and silence_test.go, which list the outages. play_test.go plays one of them, and targets_test.go compares
// the plays. known_misses_test.go decides which misses count.
// report_test.go prints the results, and publish_test.go writes those of the manual.
package gameday
