// Package datadir manages the folder of a daemon, DATA/daemon/QMGR, and the files in it:
//
//	lock         held by the daemon, or by a command that works while the daemon is down
//	daemon.sock  the API for commands on this host
//	owner        the token that marks the daemon's own connections and programs
//	bin/         links to this program, for the programs that rules run
//	state.db     the daemon's state; package actions reads and writes it
//	holds.json   the holds; package daemon reads and writes it
//	samples/     the recorded samples; package replay reads and writes them
//	accept/      the reports of situationd accept
package datadir
