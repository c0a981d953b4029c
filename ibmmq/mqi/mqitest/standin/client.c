/* Behaviour of client connections: the MAXMSGL of the channel, and asynchronous puts. */
#include "mqi.h"
#include <stdlib.h>

enum { SYNCPOINT = 2, ASYNC_RESPONSE = 65536, SYNC_RESPONSE = 131072, PERSISTENT = 1 };

/* MQSTANDIN_MAXMSGL is MAXMSGL of the channel. It limits the buffer of a call, whatever the
   length of the message. */
int overlimit(const connection *c, MQLONG length) {
	const char *limit = getenv("MQSTANDIN_MAXMSGL");
	return c->client && length > (limit ? atoi(limit) : 4194304);
}

int asynchronous(connection *c, MQLONG hobj, const MQPMO *p) {
	if (!c->client || p->options & SYNC_RESPONSE) return 0;
	if (p->options & ASYNC_RESPONSE) return 1;
	if (!hobj) return p->options & SYNCPOINT; /* MQPUT1 does not look at the queue */
	if (hobj >= MAXOBJECTS) return 0;
	struct object *o = &c->objects[hobj];
	if (!o->response) o->response = queuehas(c, o->name, "DEFPRESP", "ASYNC") ? ASYNC_RESPONSE : SYNC_RESPONSE;
	return o->response == ASYNC_RESPONSE;
}

/* An asynchronous put reports no failure. If the message is persistent and in a unit of work,
   the failure appears later as a commit that backs out. */
void hidefailure(connection *c, const MQMD *m, const MQPMO *p, MQLONG *cc, MQLONG *rc) {
	if (c->gone) return;
	c->doomed |= *cc == FAILED && p->options & SYNCPOINT && m->persistence == PERSISTENT;
	codes(cc, rc, OK, 0);
}
