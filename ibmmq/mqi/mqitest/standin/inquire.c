/* MQINQ, implemented with DISPLAY, and stubs for unsupported calls. */
#include "mqi.h"
#include <stdio.h>
#include <stdlib.h>

enum { QMGR = 5, INQUIRE = 32 };

/* the attributes, their MQSC keywords and, for strings, their lengths */
static const struct {
	MQLONG selector;
	const char *key;
	int length;
} attributes[] = {
	{3, "CURDEPTH", 0}, {4, "DEFSOPT", 0}, {9, "GET", 0}, {10, "PUT", 0}, {12, "USAGE", 0}, {13, "MAXMSGL", 0}, {15, "MAXDEPTH", 0},
	{17, "IPPROCS", 0}, {18, "OPPROCS", 0}, {20, "TYPE", 0}, {22, "BOTHRESH", 0}, {23, "SHARE", 0}, {24, "TRIGGER", 0}, {61, "DEFBIND", 0},
	{95, "CLWLRANK", 0}, {96, "CLWLPRTY", 0}, {98, "CLWLUSEQ", 0},
	{2016, "QUEUE", 48}, {2029, "CLUSTER", 48}, {2013, "DESCR", 64}, {2019, "BOQNAME", 48},
	{2, "CCSID", 0}, {31, "CMDLEVEL", 0}, {32, "PLATFORM", 0}, {33, "MAXUMSGS", 0}, {11, "MAXHANDS", 0},
	{2004, "CRDATE", 12}, {2005, "CRTIME", 8}, {2025, "DEFXMITQ", 48}, {2027, "ALTDATE", 12}, {2028, "ALTTIME", 8}, {2120, "VERSION", 8},
	{2015, "QMNAME", 48}, {2032, "QMID", 48}, {2003, "COMMANDQ", 48}, {2006, "DEADQ", 48}, {2014, "DESCR", 64},
};

static const struct {
	const char *word;
	MQLONG value;
} words[] = {
	{"DISABLED", 1}, {"ENABLED", 0}, {"UNIX", 3}, {"XMITQ", 1}, {"NORMAL", 0}, {"SHARED", 2}, {"EXCL", 4}, {"QLOCAL", 1}, {"QALIAS", 3},
	{"QREMOTE", 6}, {"OPEN", 0}, {"NOTFIXED", 1}, {"GROUP", 2}, {"ANY", 1}, {"LOCAL", 0}, {"QMGR", -3}, {"YES", 1}, {"NO", 0},
};

static MQLONG number(const char *s, size_t n) {
	char text[24] = {0};
	memcpy(text, s, n < sizeof text ? n : sizeof text - 1);
	for (size_t i = 0; i < sizeof words / sizeof *words; i++) if (!strcmp(words[i].word, text)) return words[i].value;
	return (MQLONG)atoi(text);
}

/* find looks for a keyword in the fields of one response; SHARE and NOSHARE have no value */
static int find(buffer b, const char *key, const char **value, size_t *length) {
	size_t n;
	int found = 0;
	taketext(&b, &n);
	taketext(&b, &n);
	*value = "";
	*length = 0;
	for (uint64_t k = takeuint(&b); k && !b.bad && !found; k--) {
		const char *have = taketext(&b, &n);
		int bare = takebyte(&b), hit = n == strlen(key) && !memcmp(have, key, n);
		if (bare && n == strlen(key) + 2 && !memcmp(have, "NO", 2) && !memcmp(have + 2, key, n - 2)) {
			*value = "NO";
			*length = 2;
			found = 1;
		} else if (bare && hit) {
			*value = "YES";
			*length = 3;
			found = 1;
		}
		for (uint64_t v = takeuint(&b); v; v--) {
			const char *s = taketext(&b, &n);
			if (hit && !found) *value = s, *length = n;
		}
		found |= hit;
	}
	return found;
}

int queuehas(connection *c, const char *queue, const char *key, const char *want) {
	char cmd[160];
	const char *value;
	size_t n;
	MQLONG cc, rc;
	buffer b = {0};
	snprintf(cmd, sizeof cmd, "DISPLAY QUEUE('%.*s') CLUSINFO %s", (int)trimmed(queue, 48), queue, key);
	begin(&b, c, 9);
	addtext(&b, cmd, strlen(cmd));
	int has = !call(c, "DISPLAY", &b, &cc, &rc) && !takebyte(&b) && takeuint(&b) && find(b, key, &value, &n) && n == strlen(want) && !memcmp(value, want, n);
	free(b.p);
	return has;
}

void MQINQ(MQLONG h, MQLONG hobj, MQLONG count, const MQLONG *selectors, MQLONG nints, MQLONG *ints, MQLONG nchars, char *chars, MQLONG *cc, MQLONG *rc) {
	connection *c = enter(h, cc, rc);
	if (!c) return;
	char cmd[160];
	struct object *o = hobj > 0 && hobj < MAXOBJECTS ? &c->objects[hobj] : NULL;
	if (!o || !o->type || !(o->options & INQUIRE)) {
		codes(cc, rc, FAILED, !o || !o->type ? 2019 : 2038);
		return leave(c);
	}
	if (o->type == QMGR) snprintf(cmd, sizeof cmd, "DISPLAY QMGR ALL");
	else snprintf(cmd, sizeof cmd, "DISPLAY QUEUE('%.*s') ALL", (int)trimmed(o->name, 48), o->name);
	buffer b = {0};
	begin(&b, c, 9);
	addtext(&b, cmd, strlen(cmd));
	if (!call(c, "MQINQ", &b, cc, rc)) {
		if (takebyte(&b) || !takeuint(&b)) codes(cc, rc, FAILED, 2052);
		for (MQLONG i = 0; i < count && *cc == OK; i++) {
			size_t a = 0, n;
			const char *value;
			while (a < sizeof attributes / sizeof *attributes &&
				(attributes[a].selector != selectors[i] || !find(b, attributes[a].key, &value, &n))) a++;
			if (a == sizeof attributes / sizeof *attributes) codes(cc, rc, FAILED, 2067);
			else if (!attributes[a].length) {
				if (nints-- <= 0) codes(cc, rc, WARNING, 2022);
				else *ints++ = number(value, n);
			} else if (nchars < attributes[a].length) codes(cc, rc, WARNING, 2008);
			else {
				memset(chars, ' ', (size_t)attributes[a].length);
				memcpy(chars, value, n);
				chars += attributes[a].length;
				nchars -= attributes[a].length;
			}
		}
	}
	free(b.p);
	leave(c);
}

/* These stubs let programs link, and return MQRC_FUNCTION_NOT_SUPPORTED. Their last two
   arguments are the completion and reason codes. */
#define UNSUPPORTED(name, ...) \
	void name(__VA_ARGS__, MQLONG *cc, MQLONG *rc); \
	void name(__VA_ARGS__, MQLONG *cc, MQLONG *rc)
#pragma GCC diagnostic ignored "-Wunused-parameter"
UNSUPPORTED(MQBEGIN, MQLONG h, void *o) { codes(cc, rc, FAILED, 2298); }
UNSUPPORTED(MQSET, MQLONG h, MQLONG o, MQLONG n, void *s, MQLONG i, void *v, MQLONG l, void *t) { codes(cc, rc, FAILED, 2298); }
UNSUPPORTED(MQSTAT, MQLONG h, MQLONG t, void *s) { codes(cc, rc, FAILED, 2298); }
UNSUPPORTED(MQSUB, MQLONG h, void *d, void *o, void *s) { codes(cc, rc, FAILED, 2298); }
UNSUPPORTED(MQSUBRQ, MQLONG h, MQLONG s, MQLONG a, void *o) { codes(cc, rc, FAILED, 2298); }
UNSUPPORTED(MQCTL, MQLONG h, MQLONG op, void *o) { codes(cc, rc, FAILED, 2298); }
UNSUPPORTED(MQCB, MQLONG h, MQLONG op, void *d, MQLONG o, void *m, void *g) { codes(cc, rc, FAILED, 2298); }
UNSUPPORTED(MQDLTMP, MQLONG h, int64_t m, void *o, void *n) { codes(cc, rc, FAILED, 2298); }
UNSUPPORTED(MQBUFMH, MQLONG h, int64_t m, void *o, void *d, MQLONG n, void *b, void *l) { codes(cc, rc, FAILED, 2298); }
UNSUPPORTED(MQMHBUF, MQLONG h, int64_t m, void *o, void *n, void *d, MQLONG s, void *b, void *l) { codes(cc, rc, FAILED, 2298); }
UNSUPPORTED(MQXCNVC, MQLONG h, MQLONG o, MQLONG f, MQLONG n, void *s, MQLONG t, MQLONG l, void *d, void *g) { codes(cc, rc, FAILED, 2298); }
