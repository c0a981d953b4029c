/* Encoding and decoding of values for qm.sock (mqengine/local/PROTOCOL.md). */
#include "mqi.h"
#include <stdlib.h>

void addbytes(buffer *b, const void *p, size_t n) {
	if (b->n + n > b->cap) {
		b->cap = (b->n + n) * 2 + 256;
		b->p = realloc(b->p, b->cap);
		if (!b->p) abort();
	}
	if (n) memcpy(b->p + b->n, p, n);
	b->n += n;
}

void addbyte(buffer *b, int v) {
	unsigned char c = (unsigned char)v;
	addbytes(b, &c, 1);
}

void adduint(buffer *b, uint64_t v) {
	for (; v >= 128; v >>= 7) addbyte(b, (int)(v & 127) | 128);
	addbyte(b, (int)v);
}

void addint(buffer *b, int64_t v) { adduint(b, ((uint64_t)v << 1) ^ (uint64_t)(v >> 63)); }

void addtext(buffer *b, const char *s, size_t n) {
	adduint(b, n);
	addbytes(b, s, n);
}

/* A field ends at a NUL or before its trailing blanks. */
size_t trimmed(const char *s, size_t n) {
	n = strnlen(s, n);
	while (n && s[n - 1] == ' ') n--;
	return n;
}

void addfield(buffer *b, const char *s, size_t n) { addtext(b, s, trimmed(s, n)); }

int takebyte(buffer *b) {
	if (b->at >= b->n) {
		b->bad = 1;
		return 0;
	}
	return b->p[b->at++];
}

uint64_t takeuint(buffer *b) {
	uint64_t v = 0;
	for (int shift = 0; shift < 64; shift += 7) {
		int c = takebyte(b);
		v |= (uint64_t)(c & 127) << shift;
		if (c < 128) break;
	}
	return v;
}

int64_t takeint(buffer *b) {
	uint64_t v = takeuint(b);
	return (int64_t)(v >> 1) ^ -(int64_t)(v & 1);
}

const char *taketext(buffer *b, size_t *n) {
	*n = takeuint(b);
	if (*n > b->n - b->at) {
		b->bad = 1;
		*n = 0;
		return "";
	}
	const char *p = (const char *)b->p + b->at;
	b->at += *n;
	return p;
}

void takefield(buffer *b, char *to, size_t n) {
	size_t have;
	const char *s = taketext(b, &have);
	memset(to, ' ', n);
	memcpy(to, s, have < n ? have : n);
}

void takebytes(buffer *b, void *to, size_t n) {
	if (b->n - b->at < n) {
		b->bad = 1;
		return;
	}
	memcpy(to, b->p + b->at, n);
	b->at += n;
}
