/*
 * The structures of the MQI in their 64-bit Linux layout, and declarations shared by the
 * files of the stand-in library. Offsets and lengths are asserted here. The Go program that
 * loads the library asserts the same numbers independently.
 */
#ifndef STANDIN_MQI_H
#define STANDIN_MQI_H

#define _GNU_SOURCE
#include <pthread.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

typedef int32_t MQLONG;

typedef struct {
	void *ptr;
	MQLONG offset, bufsize, length, ccsid;
} MQCHARV;

typedef struct {
	char id[4];
	MQLONG version, report, type, expiry, feedback, encoding, ccsid;
	char format[8];
	MQLONG priority, persistence;
	char msgid[24], correlid[24];
	MQLONG backout;
	char replyq[48], replyqmgr[48], user[12], token[32], identity[32];
	MQLONG appltype;
	char applname[28], date[8], time[8], origin[4], groupid[24];
	MQLONG seq, offset, flags, original;
} MQMD;

typedef struct {
	char id[4];
	MQLONG version, type;
	char name[48], qmgr[48], dynamic[48], altuser[12];
	MQLONG recs, known, unknown, invalid, objoffset, rspoffset;
	void *objptr, *rspptr;
	char altsid[40], resolvedq[48], resolvedqmgr[48];
	MQCHARV objectstring, selection, resolvedstring;
	MQLONG resolvedtype;
} MQOD;

typedef struct {
	char id[4];
	MQLONG version, options, wait, signal1, signal2;
	char resolvedq[48];
	MQLONG match;
	char groupstatus, segmentstatus, segmentation, reserved1, token[16];
	MQLONG returned, reserved2;
	int64_t handle;
} MQGMO;

typedef struct {
	char id[4];
	MQLONG version, options, timeout, context, known, unknown, invalid;
	char resolvedq[48], resolvedqmgr[48];
	MQLONG recs, fields, recoffset, rspoffset;
	void *recptr, *rspptr;
	int64_t original, new;
	MQLONG action, publevel;
} MQPMO;

typedef struct {
	char id[4];
	MQLONG version, type;
	char reserved1[4];
	char *user;
	MQLONG useroffset, userlength;
	char reserved2[8];
	char *password;
	MQLONG passwordoffset, passwordlength;
} MQCSP;

typedef struct {
	char id[4];
	MQLONG version;
	char repository[256], hardware[256];
	MQLONG authcount, authoffset;
	void *authptr;
	MQLONG resetcount, fips, suiteb[4], policy;
	char label[64];
	char *password; /* version 6 */
	MQLONG passwordoffset, passwordlength;
} MQSCO;

typedef struct {
	char id[4];
	MQLONG version, options, cdoffset;
	void *cd;
	char tag[128];
	MQSCO *sco;
	MQLONG scooffset;
	char connid[24];
	MQLONG cspoffset;
	MQCSP *csp;
	void *ccdt;
	MQLONG ccdtoffset, ccdtlength;
	char reserved1[8], applname[28], reserved2[4];
	void *balance;
	MQLONG balanceoffset;
	char reserved3[4];
} MQCNO;

typedef struct {
	char id[4];
	MQLONG version, options, encoding, ccsid, gotencoding, gotccsid, reserved;
	MQCHARV name;
	char type[8];
} MQIMPO;

typedef struct {
	char id[4];
	MQLONG version, options, encoding, ccsid;
} MQSMPO;

typedef struct {
	char id[4];
	MQLONG version, options, support, context, copy;
} MQPD;

#define LAYOUT(what) _Static_assert(what, "the layout of the MQI on 64-bit Linux")
LAYOUT(sizeof(MQMD) == 364 && offsetof(MQMD, msgid) == 48 && offsetof(MQMD, groupid) == 324);
LAYOUT(sizeof(MQOD) == 424 && offsetof(MQOD, resolvedq) == 248 && offsetof(MQOD, selection) == 368);
LAYOUT(sizeof(MQGMO) == 112 && offsetof(MQGMO, match) == 72 && offsetof(MQGMO, handle) == 104);
LAYOUT(sizeof(MQPMO) == 184 && offsetof(MQPMO, resolvedqmgr) == 80 && offsetof(MQPMO, original) == 160);
LAYOUT(sizeof(MQCNO) == 272 && offsetof(MQCNO, csp) == 192 && offsetof(MQCNO, applname) == 224);
LAYOUT(sizeof(MQCSP) == 56 && offsetof(MQCSP, user) == 16 && offsetof(MQCSP, password) == 40);
LAYOUT(sizeof(MQSCO) == 648 && offsetof(MQSCO, password) == 632 && offsetof(MQSCO, label) == 564);
LAYOUT(sizeof(MQIMPO) == 64 && sizeof(MQSMPO) == 20 && sizeof(MQPD) == 24);

enum { OK, WARNING, FAILED };

/* a growing byte buffer with a read position */
typedef struct {
	unsigned char *p;
	size_t n, cap, at;
	int bad; /* a read went past the end */
} buffer;

void addbyte(buffer *b, int v);
void addbytes(buffer *b, const void *p, size_t n);
void adduint(buffer *b, uint64_t v);
void addint(buffer *b, int64_t v);
void addtext(buffer *b, const char *s, size_t n);
void addfield(buffer *b, const char *s, size_t n); /* adds an MQI field without its padding */
int takebyte(buffer *b);
uint64_t takeuint(buffer *b);
int64_t takeint(buffer *b);
const char *taketext(buffer *b, size_t *n);
void takefield(buffer *b, char *to, size_t n); /* padded with blanks, as IBM's library returns it */
void takebytes(buffer *b, void *to, size_t n);
size_t trimmed(const char *s, size_t n);

/* a connection: the socket to the queue manager, and the objects opened on it */
enum { MAXOBJECTS = 1024, MAXAHEAD = 64, MAXREPLIES = 8 };
typedef struct {
	int fd, shared, noblock, gone, client;
	int doomed; /* an asynchronous put has failed, so the unit of work cannot commit */
	uint64_t tag;
	pthread_t owner;
	pthread_mutex_t lock;
	char qmgr[48];
	struct object {
		char name[48];
		MQLONG type, options, get; /* get: the options of the first MQGET, with READ_AHEAD */
		MQLONG response;           /* DEFPRESP as a put option, 0 before the first put */
	} objects[MAXOBJECTS];
	/* command replies that the stand-in generates itself */
	struct reply {
		char queue[48], correlid[24];
		unsigned char body[160];
		MQLONG length;
	} replies[MAXREPLIES];
	int pending;
	/* answers to the next gets of an object that was opened with READ_AHEAD */
	buffer ahead[MAXAHEAD];
	int first, last, many;
	MQLONG from;
} connection;

/* enter finds the connection of a handle and locks it. On failure it sets the codes and
   returns NULL. The name of the call selects injected faults. */
connection *enter(MQLONG hconn, MQLONG *cc, MQLONG *rc);
void leave(connection *c);
/* begin starts the frame of a call. call sends it and leaves the result to be read; it
   returns 0 if there is a result. */
void begin(buffer *b, connection *c, int kind);
int call(connection *c, const char *verb, buffer *b, MQLONG *cc, MQLONG *rc);
/* getahead repeats an MQGET and buffers the messages that it returns. */
void getahead(connection *c, const buffer *payload);
int result(buffer *b, MQLONG *cc, MQLONG *rc);
void codes(MQLONG *cc, MQLONG *rc, MQLONG comp, MQLONG reason);

/* planted applies the injected fault, if any, of a call that does not reach the queue manager. */
int planted(const char *verb, MQLONG *cc, MQLONG *rc);
/* queuehas reports whether a queue attribute has the given value. */
int queuehas(connection *c, const char *queue, const char *key, const char *want);

/* client.c */
int overlimit(const connection *c, MQLONG length);
int asynchronous(connection *c, MQLONG hobj, const MQPMO *p);
void hidefailure(connection *c, const MQMD *m, const MQPMO *p, MQLONG *cc, MQLONG *rc);

/* command.c: the first two run before and after each put. The others run for each get. */
int refusecommand(connection *c, MQMD *m, const void *body, MQLONG n);
void acceptcommand(connection *c, const MQMD *m, const void *body, MQLONG n);
int takereply(connection *c, MQLONG hobj, MQMD *m, MQLONG size, void *body, MQLONG *length);
void addusage(const MQMD *m, MQLONG size, void *body, MQLONG *length);
void distortreply(const MQMD *m, void *body, MQLONG length);
void extendreply(const MQMD *m, MQLONG size, void *body, MQLONG *length);

/* the properties of a message handle in wire format: a count and that many properties */
const buffer *properties(int64_t handle);
int keepproperties(int64_t handle, const unsigned char *p, size_t n);
/* the folders that a get has removed from an MQRFH2 */
buffer *folders(int64_t handle);

/* rfh2.c: both adjust the descriptor. removerfh2 returns a warning, or 0. */
MQLONG removerfh2(buffer *folders, MQMD *m, char *body, MQLONG *length);
void addrfh2(buffer *b, const buffer *folders, MQMD *m);

#endif
