/* The simplest mover, against which BenchmarkMove_OverLibrary measures ours: it gets and puts every message of a
   queue with its context and properties, and commits after each unit of work.

   usage: plain_loop QMGR QUEUE UNIT */
#include "mqi.h"
#include <stdio.h>
#include <stdlib.h>

void MQCONN(const char *, MQLONG *, MQLONG *, MQLONG *);
void MQDISC(MQLONG *, MQLONG *, MQLONG *);
void MQOPEN(MQLONG, MQOD *, MQLONG, MQLONG *, MQLONG *, MQLONG *);
void MQCRTMH(MQLONG, void *, int64_t *, MQLONG *, MQLONG *);
void MQGET(MQLONG, MQLONG, MQMD *, MQGMO *, MQLONG, void *, MQLONG *, MQLONG *, MQLONG *);
void MQPUT(MQLONG, MQLONG, MQMD *, MQPMO *, MQLONG, const void *, MQLONG *, MQLONG *);
void MQCMIT(MQLONG, MQLONG *, MQLONG *);

enum {
	INPUT_SHARED = 2, SAVE_ALL_CONTEXT = 128, OUTPUT = 16, PASS_ALL_CONTEXT = 512, BIND_NOT_FIXED = 32768,
	SYNCPOINT = 2, PROPERTIES_IN_HANDLE = 134217728, NO_MSG_AVAILABLE = 2033
};

static MQLONG cc, rc;
static char body[64 << 10];

static void check(const char *verb) {
	if (!cc) return;
	fprintf(stderr, "%s failed with reason %d\n", verb, rc);
	exit(1);
}

static MQLONG openqueue(MQLONG conn, const char *name, MQLONG options) {
	MQOD od = {.id = "OD  ", .version = 1, .type = 1};
	MQLONG handle;
	strncpy(od.name, name, sizeof od.name - 1);
	MQOPEN(conn, &od, options, &handle, &cc, &rc);
	check("MQOPEN");
	return handle;
}

int main(int argc, char **argv) {
	if (argc != 4) return 2;
	char qmgr[48] = "";
	MQLONG conn, length;
	strncpy(qmgr, argv[1], sizeof qmgr - 1);
	MQCONN(qmgr, &conn, &cc, &rc);
	check("MQCONN");
	struct { char id[4]; MQLONG version, options; } cmho = {"CMHO", 1, 0};
	int64_t message;
	MQCRTMH(conn, &cmho, &message, &cc, &rc);
	check("MQCRTMH");
	MQLONG in = openqueue(conn, argv[2], INPUT_SHARED | SAVE_ALL_CONTEXT);
	MQLONG out = openqueue(conn, argv[2], OUTPUT | PASS_ALL_CONTEXT | BIND_NOT_FIXED);
	for (long moved = 1, unit = atol(argv[3]);; moved++) {
		MQMD md = {.id = "MD  ", .version = 2};
		MQGMO gmo = {.id = "GMO ", .version = 4, .options = SYNCPOINT | PROPERTIES_IN_HANDLE, .handle = message};
		MQGET(conn, in, &md, &gmo, sizeof body, body, &length, &cc, &rc);
		if (rc == NO_MSG_AVAILABLE) break;
		check("MQGET");
		MQPMO pmo = {.id = "PMO ", .version = 3, .options = SYNCPOINT | PASS_ALL_CONTEXT, .context = in, .original = message};
		MQPUT(conn, out, &md, &pmo, length, body, &cc, &rc);
		check("MQPUT");
		if (moved % unit == 0) MQCMIT(conn, &cc, &rc);
		check("MQCMIT");
	}
	MQCMIT(conn, &cc, &rc);
	check("MQCMIT");
	MQDISC(&conn, &cc, &rc);
	check("MQDISC");
	return 0;
}
