/* Checks that IBM's command server makes and the embedded one lacks, and z/OS behaviour.

   MQSTANDIN_CCSID   the queue manager's CCSID, 819 by default
   MQSTANDIN_COMMAND_MS, MQSTANDIN_REPLY_MS  the added time of each command, and of each reply
   MQSTANDIN_HSTATE  ACTIVE or INACTIVE: the state that every handle shows
   MQSTANDIN_NO_FILTERS  if set, an inquiry with a filter fails
   MQSTANDIN_REFUSE  a command that contains this text is not authorized
   MQSTANDIN_USAGE   a file with the values of LOGINUSE, QMFSUSE, LOGFSUSE and DATFSUSE
   MQSTANDIN_ZOS     if set, only extended commands work, and their replies come in two sets */
#include "mqi.h"
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

typedef struct {
	MQLONG type, length, version, command, sequence, last, cc, reason, count;
} MQCFH;

enum { COMMAND = 1, RESPONSE = 2, COMMAND_XR = 16, XR_MSG = 17, XR_ITEM = 18, XR_SUMMARY = 19 };
enum { INTEGER = 3, STRING = 4, INTEGERS = 5, STRINGS = 6, BYTES = 9, INTEGER_FILTER = 13, STRING_FILTER = 14, BYTES_FILTER = 15, GROUP = 20 };
enum { PLATFORM = 32, HSTATE = 1028, RESPONSE_SET = 7003, RESPONSE_ID = 7004, COMMAND_FAILED = 3008, SET_LENGTH = 40 };

static int zos(void) { return getenv("MQSTANDIN_ZOS") != NULL; }

/* delay waits for the milliseconds in an environment variable. */
static void delay(const char *variable) {
	const char *ms = getenv(variable);
	if (!ms) return;
	struct timespec left = {atol(ms) / 1000, atol(ms) % 1000 * 1000000};
	while (nanosleep(&left, &left) && errno == EINTR) continue;
}

static MQLONG longat(const unsigned char *p, size_t at) {
	MQLONG v;
	memcpy(&v, p + at, sizeof v);
	return v;
}

/* next returns the offset of the parameter after the one at offset at, or 0 at the end. */
static size_t next(const unsigned char *p, size_t n, size_t at) {
	if (at && longat(p, at + 4) < 16) return 0;
	at = at ? at + (size_t)longat(p, at + 4) : sizeof(MQCFH);
	return at + 16 <= n ? at : 0;
}

/* The attributes that an inquiry may request. Each list ends with 0. */
static const MQLONG memberattrs[] = {
	122, 129, 190, 234, 1084, 1085, 1087, 1501, 1502, 1503, 1504, 1505, 1506, 1507, 1508, 1509, 1510, 1515, 1517, 1527, 1544, 1545, 1562, 1563,
	1564, 1565, 1566, 1567, 1568, 1575, 1576, 1577, 1578, 1579, 1624, 2024, 2027, 2028, 2029, 2032, 2037, 2038, 2120, 3502, 3503, 3504, 3506,
	3507, 3508, 3509, 3510, 3511, 3513, 3514, 3515, 3516, 3517, 3518, 3520, 3527, 3534, 3535, 3544, 3545, 0,
}, queuestatusattrs[] = {
	1, 3, 17, 18, 123, 1022, 1024, 1025, 1027, 1028, 1098, 1099, 1100, 1101, 1102, 1132, 1226, 1227, 1308, 1437, 1438, 2016, 3025, 3058, 3073,
	3128, 3129, 3130, 3131, 3174, 3501, 3506, 7005, 7009, 0,
}, connectionattrs[] = {
	1, 189, 1016, 1022, 1024, 1025, 1028, 1108, 1128, 1132, 1308, 3025, 3046, 3058, 3060, 3061, 3062, 3063, 3064, 3174, 3501, 3506,
	7005, 7006, 7009, 0,
};

static int contains(const MQLONG *list, MQLONG id) {
	while (*list && *list != id) list++;
	return *list != 0;
}

/* listed reports whether the parameter with an inquiry's attributes may have id. For most inquiries it checks only the family. */
static int listed(MQLONG parameter, MQLONG id) {
	int ofobject = (id > 0 && id <= 1000) || (id > 2000 && id <= 3000);     /* MQIA_*, MQCA_* */
	int ofchannel = (id > 1500 && id <= 2000) || (id > 3500 && id <= 4000); /* MQIACH_*, MQCACH_* */
	if (id == 1009) return 1; /* MQIACF_ALL */
	switch (parameter) {
	case 1093: return contains(memberattrs, id);
	case 1026: return contains(queuestatusattrs, id);
	case 1107: return contains(connectionattrs, id);
	case 1002: case 1003: case 1004: return ofobject;             /* queue, process, namelist */
	case 1015: case 1222: return ofobject || ofchannel;           /* channel, listener */
	case 1524: return (ofobject || ofchannel) && id != 1510;      /* channel status; MAXMSGL is for z/OS */
	case 1223: return ofchannel || id == 1024;                    /* listener status, with the process id */
	case 1001: case 1229: return id > 0 && id <= 3500 && !ofchannel; /* queue manager, and its status */
	}
	return 1;
}

/* alllisted checks the list of integers at offset at. */
static int alllisted(const unsigned char *p, size_t n, size_t at) {
	MQLONG left = longat(p, at + 12);
	for (size_t i = at + 16; left > 0 && i + 4 <= n; left--, i += 4) if (!listed(longat(p, at + 8), longat(p, i))) return 0;
	return 1;
}

static MQLONG checkparameters(const MQCFH *h, const unsigned char *p, size_t n) {
	const char *own = getenv("MQSTANDIN_CCSID");
	for (size_t at = 0; (at = next(p, n, at));) {
		MQLONG type = longat(p, at), ccsid = 0;
		if (type == STRING || type == STRINGS) ccsid = longat(p, at + 12);
		if (type == STRING_FILTER && at + 20 <= n) ccsid = longat(p, at + 16);
		if (ccsid && ccsid != (own ? atoi(own) : 819)) return 3049;
		if (type == INTEGERS && !alllisted(p, n, at)) return 2067;
		int filter = type == INTEGER_FILTER || type == STRING_FILTER || type == BYTES_FILTER;
		if (filter && getenv("MQSTANDIN_NO_FILTERS")) return 3150;
		if (h->version < (filter || type == GROUP ? 3 : type == BYTES ? 2 : 1)) return 3003;
	}
	return 0;
}

/* check returns the reason code with which the command server refuses a command, or 0. */
static MQLONG check(const MQCFH *h, const unsigned char *p, size_t n) {
	static const MQLONG notonzos[] = {38 /* Escape */, 97, 98 /* listeners */, 161 /* QMSTATUS */, 205 /* policies */};
	const char *refused = getenv("MQSTANDIN_REFUSE");
	if (zos() && h->type != COMMAND_XR) return 3001;
	if (h->type == COMMAND_XR && h->version != 3) return 3003;
	for (size_t i = 0; zos() && i < sizeof notonzos / sizeof *notonzos; i++) if (h->command == notonzos[i]) return 3007;
	if (refused && memmem(p, n, refused, strlen(refused))) return 2035;
	return checkparameters(h, p, n);
}

/* addset appends a parameter with the identifier of a set of replies. */
static void addset(unsigned char *p, MQLONG *n, MQLONG parameter, char id) {
	const MQLONG head[] = {BYTES, SET_LENGTH, parameter, 24};
	MQLONG count = longat(p, offsetof(MQCFH, count)) + 1;
	memcpy(p + *n, head, sizeof head);
	memset(p + *n + sizeof head, id, 24);
	memcpy(p + offsetof(MQCFH, count), &count, sizeof count);
	*n += SET_LENGTH;
}

/* reply queues a message for the next MQGET on the request's reply queue. */
static struct reply *reply(connection *c, const MQMD *request, MQCFH h) {
	if (c->pending == MAXREPLIES) c->pending--; /* a full queue loses replies, too */
	struct reply *r = &c->replies[c->pending++];
	memcpy(r->queue, request->replyq, sizeof r->queue);
	memcpy(r->correlid, request->msgid, sizeof r->correlid);
	memcpy(r->body, &h, r->length = sizeof h);
	return r;
}

static int iscommand(const MQMD *m, const void *body, MQLONG n, MQCFH *h) {
	if (memcmp(m->format, "MQADMIN ", 8) || n < (MQLONG)sizeof *h) return 0;
	memcpy(h, body, sizeof *h);
	return h->type == COMMAND || h->type == COMMAND_XR;
}

int refusecommand(connection *c, MQMD *m, const void *body, MQLONG n) {
	MQCFH h;
	MQLONG reason = iscommand(m, body, n, &h) ? check(&h, body, (size_t)n) : 0;
	if (!reason) return 0;
	memset(m->msgid, 0, sizeof m->msgid);
	snprintf(m->msgid, sizeof m->msgid, "refused %u", (unsigned)++c->tag);
	reply(c, m, (MQCFH){RESPONSE, sizeof h, 1, h.command, 1, 0, FAILED, reason, 0});
	reply(c, m, (MQCFH){RESPONSE, sizeof h, 1, h.command, 2, 1, FAILED, COMMAND_FAILED, 0});
	return 1;
}

/* On z/OS the first set of replies may only announce the set with the objects. */
void acceptcommand(connection *c, const MQMD *m, const void *body, MQLONG n) {
	MQCFH h;
	if (!iscommand(m, body, n, &h)) return;
	delay("MQSTANDIN_COMMAND_MS");
	if (!zos()) return;
	struct reply *r = reply(c, m, (MQCFH){XR_MSG, sizeof h, 3, h.command, 1, 1, OK, 0, 0});
	addset(r->body, &r->length, RESPONSE_ID, 'A');
	addset(r->body, &r->length, RESPONSE_SET, 'B');
}

int takereply(connection *c, MQLONG hobj, MQMD *m, MQLONG size, void *body, MQLONG *length) {
	const struct reply *r = c->replies;
	if (!c->pending || hobj >= MAXOBJECTS || size < r->length || memcmp(r->queue, c->objects[hobj].name, 48)) return 0;
	memcpy(m->format, "MQADMIN ", 8);
	memcpy(m->correlid, r->correlid, sizeof r->correlid);
	m->type = 2;
	m->encoding = 546;
	memcpy(body, r->body, (size_t)(*length = r->length));
	memmove(c->replies, c->replies + 1, (size_t)--c->pending * sizeof *r);
	return 1;
}

/* addusage completes the queue manager's status with the use of log and disks, which the embedded engine lacks. */
void addusage(const MQMD *m, MQLONG size, void *body, MQLONG *length) {
	static const MQLONG ids[] = {1420 /* LOGINUSE */, 1464 /* QMFSUSE */, 1452 /* LOGFSUSE */, 1449 /* DATFSUSE */};
	int values[] = {10, 20, 30, 40}, count = 4;
	MQCFH h;
	if (memcmp(m->format, "MQADMIN ", 8) || *length < (MQLONG)sizeof h || *length > size) return;
	memcpy(&h, body, sizeof h);
	if (h.type != RESPONSE || h.command != 161 /* QMSTATUS */ || h.reason) return;
	const char *name = getenv("MQSTANDIN_USAGE");
	FILE *f = name ? fopen(name, "r") : NULL;
	if (f) {
		count = fscanf(f, "%d %d %d %d", values, values + 1, values + 2, values + 3);
		fclose(f);
	}
	for (int i = 0; i < count && *length + 16 <= size; i++) {
		const MQLONG parameter[] = {INTEGER, 16, ids[i], values[i]};
		memcpy((char *)body + *length, parameter, sizeof parameter);
		*length += 16;
		h.count++;
	}
	memcpy(body, &h, sizeof h);
}

void distortreply(const MQMD *m, void *body, MQLONG length) {
	unsigned char *p = body;
	if (memcmp(m->format, "MQADMIN ", 8)) return;
	delay("MQSTANDIN_REPLY_MS");
	const char *state = getenv("MQSTANDIN_HSTATE");
	for (size_t at = 0; state && (at = next(p, (size_t)length, at));) {
		const MQLONG active = !strcmp(state, "ACTIVE");
		if (longat(p, at) == INTEGER && longat(p, at + 8) == HSTATE) memcpy(p + at + 12, &active, sizeof active);
	}
}

void extendreply(const MQMD *m, MQLONG size, void *body, MQLONG *length) {
	MQCFH h;
	unsigned char *p = body;
	if (!zos() || memcmp(m->format, "MQADMIN ", 8) || *length < (MQLONG)sizeof h || *length + SET_LENGTH > size) return;
	memcpy(&h, p, sizeof h);
	if (h.type != RESPONSE) return;
	h.type = h.reason == COMMAND_FAILED ? XR_SUMMARY : h.count ? XR_ITEM : XR_MSG;
	h.version = 3;
	memcpy(p, &h, sizeof h);
	for (size_t at = 0; (at = next(p, (size_t)*length, at));) {
		const MQLONG mvs = 1;
		if (longat(p, at) == INTEGER && longat(p, at + 8) == PLATFORM) memcpy(p + at + 12, &mvs, sizeof mvs);
	}
	addset(p, length, RESPONSE_ID, 'B');
}
