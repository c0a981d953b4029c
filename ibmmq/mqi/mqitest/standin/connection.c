/* MQCONNX and MQDISC, connection handles, signal handlers and fault injection. */
#include "mqi.h"
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

enum {
	SHARE_NONE = 32, SHARE_BLOCK = 64, SHARE_NO_BLOCK = 128,
	LOCAL_BINDING = 1024, CLIENT_BINDING = 2048,
	MAXCONNECTIONS = 256
};

static connection *connections[MAXCONNECTIONS];
static pthread_mutex_t all = PTHREAD_MUTEX_INITIALIZER;

void codes(MQLONG *cc, MQLONG *rc, MQLONG comp, MQLONG reason) {
	*cc = comp;
	*rc = reason;
}

/* ---- signals: IBM's library installs its own handlers while a connection is open */

static const int taken[] = {SIGSEGV, SIGBUS, SIGFPE, SIGILL};
static struct sigaction before[4];
static int connected;

static void caught(int sig, siginfo_t *info, void *context) {
	for (int i = 0; i < 4; i++) {
		if (taken[i] != sig) continue;
		if (before[i].sa_flags & SA_SIGINFO) before[i].sa_sigaction(sig, info, context);
		else if (before[i].sa_handler == SIG_DFL) {
			signal(sig, SIG_DFL);
			raise(sig);
		} else if (before[i].sa_handler != SIG_IGN) before[i].sa_handler(sig);
	}
}

/* MQSTANDIN_SIGNALS: "plain" installs the handlers without SA_ONSTACK, "onstack" with it */
static void handlers(int on) {
	const char *how = getenv("MQSTANDIN_SIGNALS");
	if (!how || (on ? connected++ : --connected)) return;
	struct sigaction a = {.sa_sigaction = caught, .sa_flags = SA_SIGINFO | (strcmp(how, "onstack") ? 0 : SA_ONSTACK)};
	for (int i = 0; i < 4; i++) {
		if (on) sigaction(taken[i], &a, &before[i]);
		else sigaction(taken[i], &before[i], NULL);
	}
}

/* ---- faults: a file in MQSTANDIN_FAULTS that is named after a call makes that call fail once.
   It contains "2009 before" or "2009 after" (the connection is lost before or after the queue
   manager executes the call), "hang", or any other reason code. The prefix "N:" skips the
   first N calls. */

static int fault(const char *verb, char *what, size_t size) {
	const char *dir = getenv("MQSTANDIN_FAULTS");
	char name[512], played[520];
	static struct { const char *verb; int passed; } counts[32];
	if (!dir) return 0;
	snprintf(name, sizeof name, "%s/%s", dir, verb);
	FILE *f = fopen(name, "r");
	if (!f) return 0;
	int ok = fgets(what, (int)size, f) != NULL, pass = 0, at = 0;
	fclose(f);
	if (!ok) return 0;
	what[strcspn(what, "\n")] = 0;
	if (sscanf(what, "%d:%n", &pass, &at) == 1 && at > 0) {
		int i = 0;
		while (counts[i].verb && strcmp(counts[i].verb, verb)) i++;
		counts[i].verb = verb;
		if (counts[i].passed++ < pass) return 0;
		counts[i].passed = 0;
		memmove(what, what + at, strlen(what + at) + 1);
	}
	snprintf(played, sizeof played, "%s.played", name);
	return rename(name, played) == 0; /* the rename ensures that only one process injects it */
}

int planted(const char *verb, MQLONG *cc, MQLONG *rc) {
	char what[64];
	if (!fault(verb, what, sizeof what)) return 0;
	codes(cc, rc, FAILED, atoi(what));
	return 1;
}

/* ---- counts: MQDISC writes the number of calls to the file MQSTANDIN_COUNTS */

static struct { const char *verb; long calls; } made[32];

static void count(const char *verb) {
	int i = 0;
	while (made[i].verb && strcmp(made[i].verb, verb)) i++;
	made[i].verb = verb;
	made[i].calls++;
}

static void writecounts(void) {
	const char *name = getenv("MQSTANDIN_COUNTS");
	FILE *f = name ? fopen(name, "w") : NULL;
	if (!f) return;
	for (int i = 0; made[i].verb; i++) fprintf(f, "%s %ld\n", made[i].verb, made[i].calls);
	fclose(f);
}

static void lose(connection *c) {
	c->gone = 1;
	shutdown(c->fd, SHUT_RDWR);
}

/* ---- handles */

static connection *find(MQLONG h) { return h > 0 && h < MAXCONNECTIONS ? connections[h] : NULL; }

connection *enter(MQLONG h, MQLONG *cc, MQLONG *rc) {
	connection *c = find(h);

	if (!c || (!c->shared && !pthread_equal(c->owner, pthread_self()))) {
		codes(cc, rc, FAILED, 2018);
		return NULL;
	}
	if (!c->noblock) pthread_mutex_lock(&c->lock);
	else if (pthread_mutex_trylock(&c->lock)) {
		codes(cc, rc, FAILED, 2219);
		return NULL;
	}
	return c;
}

void leave(connection *c) { pthread_mutex_unlock(&c->lock); }

/* ---- frames */

static int transfer(int fd, void *p, size_t n, int out) {
	for (char *at = p; n;) {
		ssize_t k = out ? send(fd, at, n, MSG_NOSIGNAL) : recv(fd, at, n, 0);
		if (k < 0 && errno == EINTR) continue;
		if (k <= 0) return -1;
		at += k;
		n -= (size_t)k;
	}
	return 0;
}

static int sendframe(int fd, buffer *b) {
	unsigned char h[4] = {(unsigned char)(b->n >> 24), (unsigned char)(b->n >> 16), (unsigned char)(b->n >> 8), (unsigned char)b->n};
	return transfer(fd, h, 4, 1) || transfer(fd, b->p, b->n, 1);
}

static int readframe(int fd, buffer *b) {
	unsigned char h[4];
	if (transfer(fd, h, 4, 0)) return -1;
	size_t n = (size_t)h[0] << 24 | (size_t)h[1] << 16 | (size_t)h[2] << 8 | h[3];
	b->n = b->at = 0;
	b->bad = 0;
	if (n > b->cap) {
		free(b->p);
		b->p = malloc(b->cap = n);
		if (!b->p) abort();
	}
	b->n = n;
	return transfer(fd, b->p, n, 0);
}

void begin(buffer *b, connection *c, int kind) {
	addbyte(b, kind);
	adduint(b, ++c->tag);
}

int call(connection *c, const char *verb, buffer *b, MQLONG *cc, MQLONG *rc) {
	char what[64];
	int after = 0;
	count(verb);
	if (fault(verb, what, sizeof what)) {
		if (!strcmp(what, "hang")) for (;;) pause();
		after = !strcmp(what, "2009 after");
		if (!after) {
			if (atoi(what) == 2009) lose(c);
			codes(cc, rc, FAILED, atoi(what));
			return -1;
		}
	}
	codes(cc, rc, FAILED, 2009);
	if (c->gone || sendframe(c->fd, b)) return c->gone = 1, -1;
	do {
		if (readframe(c->fd, b)) return c->gone = 1, -1;
	} while (takebyte(b) != 66 || takeuint(b) != c->tag);
	if (after) return lose(c), -1;
	return result(b, cc, rc);
}

int result(buffer *b, MQLONG *cc, MQLONG *rc) {
	size_t n;
	*cc = takebyte(b);
	*rc = (MQLONG)takeint(b);
	taketext(b, &n);
	return takebyte(b) == 0 ? -1 : 0;
}

void getahead(connection *c, const buffer *payload) {
	int n = c->many = c->many * 2 + 1 < MAXAHEAD ? c->many * 2 + 1 : MAXAHEAD;
	buffer all = {0};
	for (int i = 0; i < n; i++) {
		buffer b = {0};
		begin(&b, c, 5);
		addbytes(&b, payload->p, payload->n);
		for (int k = 24; k >= 0; k -= 8) addbyte(&all, (int)(b.n >> k & 255));
		addbytes(&all, b.p, b.n);
		free(b.p);
	}
	if (transfer(c->fd, all.p, all.n, 1)) c->gone = 1;
	free(all.p);
	c->first = c->last = 0;
	for (int i = 0; i < n && !c->gone; i++) {
		buffer *b = &c->ahead[c->last];
		if (readframe(c->fd, b)) c->gone = 1;
		else if (takebyte(b) == 66 && takeuint(b) && takebyte(b) != FAILED) {
			b->at = 0;
			c->last++;
		} else c->many = 0; /* the queue is empty */
	}
}

/* ---- MQCONNX */

/* A client connection needs a channel: either MQSERVER as CHANNEL/TCP/host(port), which must
   match MQSTANDIN_SERVER, or the URL of a channel table. The address is never dialled. */
static MQLONG client(const MQCNO *o) {
	const char *server = getenv("MQSERVER"), *table = getenv("MQCCDTURL"), *want = getenv("MQSTANDIN_SERVER");
	if (o->version >= 4 && o->sco && (memcmp(o->sco->id, "SCO ", 4) || o->sco->version < 1)) return 2380;
	if (server) {
		size_t channel = strcspn(server, "/");
		if (!want) want = "SITD.SVRCONN/TCP/127.0.0.1(1414)";
		if (strncmp(server, want, channel + 1)) return 2540;
		return strcmp(server, want) ? 2538 : 0;
	}
	if (!table) return 2058;
	if (strncmp(table, "file://", 7) || access(table + 7, R_OK)) return 2058;
	/* A channel table is assumed to define a TLS channel, which needs a key repository. */
	if (o->version < 4 || !o->sco || !trimmed(o->sco->repository, 256)) return 2381;
	char keys[256 + sizeof ".kdb"] = "";
	memcpy(keys, o->sco->repository, trimmed(o->sco->repository, 256));
	if (access(keys, R_OK) && access(strcat(keys, ".kdb"), R_OK)) return 2381;
	const char *password = getenv("MQSTANDIN_KEY_PASSWORD"); /* that of a repository without a stash file */
	if (password && (o->sco->version < 6 || o->sco->passwordlength != (MQLONG)strlen(password) || memcmp(o->sco->password, password, strlen(password)))) return 2381;
	return o->sco->version >= 5 && !strncmp(o->sco->label, "wrong", 5) ? 2393 : 0;
}

/* MQSTANDIN_USER holds the required credentials as user:password. */
static MQLONG authenticate(const MQCNO *o) {
	const char *want = getenv("MQSTANDIN_USER");
	char have[256] = "";
	if (!want) return 0;
	if (o->version < 5 || !o->csp) return 2035;
	if (memcmp(o->csp->id, "CSP ", 4) || o->csp->version < 1) return 2298;
	if (o->csp->type == 1) snprintf(have, sizeof have, "%.*s:%.*s", o->csp->userlength, o->csp->user, o->csp->passwordlength, o->csp->password);
	return strcmp(have, want) ? 2035 : 0;
}

static MQLONG check(const MQCNO *o) {
	const char *newest = getenv("MQSTANDIN_CNO");
	static const MQLONG lengths[] = {0, 12, 24, 152, 168, 200, 224, 256, 272};
	MQLONG bind = o->options & (LOCAL_BINDING | CLIENT_BINDING), share = o->options & (SHARE_NONE | SHARE_BLOCK | SHARE_NO_BLOCK);
	if (memcmp(o->id, "CNO ", 4) || o->version < 1 || o->version > (newest ? atoi(newest) : 8) || !lengths[o->version]) return 2139;
	if ((bind & (bind - 1)) || (share & (share - 1))) return 2046;
	return bind & CLIENT_BINDING ? client(o) : 0;
}

/* dialin connects to qm.sock in an open folder. It goes through /proc, because a socket's path has only 107 bytes. */
static int dialin(int folder, MQLONG *reason) {
	*reason = 2543;
	if (!faccessat(folder, "standby", F_OK, 0)) return -1; /* a file of this name makes the instance a standby */
	struct sockaddr_un a = {.sun_family = AF_UNIX};
	snprintf(a.sun_path, sizeof a.sun_path, "/proc/self/fd/%d/qm.sock", folder);
	int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
	if (fd >= 0 && !connect(fd, (struct sockaddr *)&a, sizeof a)) return fd;
	*reason = errno == EACCES ? 2035 : 2059;
	if (fd >= 0) close(fd);
	return -1;
}

/* MQSTANDIN_QMGRS is the folder that contains one folder per queue manager. */
static int dial(const char *name, MQLONG *reason) {
	const char *dir = getenv("MQSTANDIN_QMGRS"), *data = getenv("SITUATIOND_DATA");
	*reason = 2058;
	if (!dir && !data) return -1;
	char path[PATH_MAX];
	int n = snprintf(path, sizeof path, dir ? "%s/%.*s" : "%s/qmgrs/%.*s", dir ? dir : data, (int)trimmed(name, 48), name);
	int folder = n < (int)sizeof path ? open(path, O_PATH | O_CLOEXEC) : -1;
	if (folder < 0) return -1;
	int fd = dialin(folder, reason);
	close(folder);
	return fd;
}

/* greet performs the handshake on a new socket and reads the queue manager's name. */
static MQLONG greet(int fd, const char *name, const MQCNO *o, char *qmgr) {
	unsigned char hello[8] = {'S', 'I', 'T', 'D', 'L', 0, 0, 1}, theirs[8];
	const char *owner = getenv("SITUATIOND_OWNER"), *applname = getenv("MQAPPLNAME");
	buffer b = {0};
	addbyte(&b, 1);
	adduint(&b, 2);
	addfield(&b, name, 48);
	if (o && o->version >= 7 && trimmed(o->applname, 28)) addfield(&b, o->applname, 28);
	else addtext(&b, applname ? applname : program_invocation_short_name, strnlen(applname ? applname : program_invocation_short_name, 28));
	addtext(&b, owner ? owner : "", owner ? strlen(owner) : 0);
	const char *principal = getenv("SITUATIOND_PRINCIPAL"); /* the user whose authority records apply */
	if (principal && *principal) adduint(&b, 0), addbyte(&b, 'P'), addtext(&b, principal, strlen(principal));
	MQLONG reason = 2059;
	if (!transfer(fd, hello, 8, 1) && !sendframe(fd, &b) && !transfer(fd, theirs, 8, 0) && !readframe(fd, &b)) {
		reason = 0;
		if (takebyte(&b) != 64) reason = (MQLONG)takeint(&b);
		else takeuint(&b), takefield(&b, qmgr, 48);
	}
	free(b.p);
	return reason;
}

/* MQSTANDIN_LINGER_MS: a child keeps the socket open for that long after this process has ended without MQDISC. */
static void linger(int fd) {
	const char *ms = getenv("MQSTANDIN_LINGER_MS");
	int alive[2], wait = ms ? atoi(ms) : 0;
	if (wait <= 0 || pipe(alive)) return;
	if (fork()) {
		close(alive[0]); /* the other end closes with this process */
		return;
	}
	setsid(); /* Ctrl-C does not reach a queue manager */
	for (int i = 0; i < 1024; i++) if (i != fd && i != alive[0]) close(i);
	struct pollfd ends[] = {{.fd = fd, .events = POLLRDHUP}, {.fd = alive[0], .events = POLLIN}};
	poll(ends, 2, -1);
	poll(ends, 1, wait);
	_exit(0);
}

void MQCONNX(const char *name, MQCNO *o, MQLONG *hconn, MQLONG *cc, MQLONG *rc) {
	MQLONG reason = o ? check(o) : 0, options = o ? o->options : 0;
	char what[64], blank[48] = "";
	*hconn = -1;
	if (!reason && o) reason = authenticate(o);
	if (!reason && fault("MQCONNX", what, sizeof what)) {
		if (!strcmp(what, "hang")) for (;;) pause();
		reason = atoi(what);
	}
	if (reason) return codes(cc, rc, FAILED, reason);
	if (!trimmed(name, 48) && getenv("MQSTANDIN_DEFAULT")) name = strncpy(blank, getenv("MQSTANDIN_DEFAULT"), 47);
	int shared = !!(options & (SHARE_BLOCK | SHARE_NO_BLOCK));
	pthread_mutex_lock(&all);
	MQLONG h = 0, free_ = 0;
	for (h = 1; h < MAXCONNECTIONS; h++) {
		connection *c = connections[h];
		if (!c) free_ = free_ ? free_ : h;
		else if (!shared && !c->shared && pthread_equal(c->owner, pthread_self())) { /* one unshared connection per thread */
			*hconn = h;
			codes(cc, rc, WARNING, 2002);
			pthread_mutex_unlock(&all);
			return;
		}
	}
	connection *c = calloc(1, sizeof *c);
	if (!c) abort();
	if (!free_) reason = 2025;
	else if ((c->fd = dial(name, &reason)) >= 0) {
		if ((reason = greet(c->fd, name, o, c->qmgr))) close(c->fd);
	} else if ((options & CLIENT_BINDING) && (reason == 2543 || reason == 2059)) reason = 2538; /* only the active instance has a listener */
	if (reason) {
		free(c);
		codes(cc, rc, FAILED, reason);
	} else {
		pthread_mutex_init(&c->lock, NULL);
		c->owner = pthread_self();
		c->shared = shared;
		c->client = !!(options & CLIENT_BINDING);
		c->noblock = !!(options & SHARE_NO_BLOCK);
		connections[free_] = c;
		*hconn = free_;
		linger(c->fd);
		handlers(1);
		codes(cc, rc, OK, 0);
	}
	pthread_mutex_unlock(&all);
}

void MQCONN(const char *name, MQLONG *hconn, MQLONG *cc, MQLONG *rc) { MQCONNX(name, NULL, hconn, cc, rc); }

void MQDISC(MQLONG *hconn, MQLONG *cc, MQLONG *rc) {
	connection *c = enter(*hconn, cc, rc);
	if (!c) return;
	buffer b = {0};
	begin(&b, c, 14);
	call(c, "MQDISC", &b, cc, rc);
	free(b.p);
	writecounts();
	close(c->fd);
	pthread_mutex_lock(&all);
	connections[*hconn] = NULL;
	handlers(0);
	pthread_mutex_unlock(&all);
	leave(c);
	for (int i = 0; i < MAXAHEAD; i++) free(c->ahead[i].p);
	free(c);
	*hconn = -1;
}
