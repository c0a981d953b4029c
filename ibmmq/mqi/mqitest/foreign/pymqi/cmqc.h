/*
 * The parts of IBM's header cmqc.h that pymqi's C module needs, based on the stand-in's layouts.
 * Structures that Python packs itself are only as long as they have to be.
 */
#ifndef FOREIGN_CMQC_H
#define FOREIGN_CMQC_H
#include <stdint.h>
#include <string.h>

typedef int32_t MQLONG;
typedef MQLONG MQHCONN, MQHOBJ;
typedef int64_t MQHMSG;
typedef char MQCHAR;
typedef unsigned char MQBYTE;

#define OPAQUE(name, size) typedef struct { char bytes[size]; } name
OPAQUE(MQMD, 364);
OPAQUE(MQOD, 424);
OPAQUE(MQGMO, 112);
OPAQUE(MQPMO, 184);
OPAQUE(MQSCO, 632);
OPAQUE(MQSD, 344);
OPAQUE(MQSRO, 16);
OPAQUE(MQBO, 12);
OPAQUE(MQCMHO, 12);
OPAQUE(MQSMPO, 20);
OPAQUE(MQIMPO, 64);
OPAQUE(MQPD, 24);
OPAQUE(MQCD, 1984);
typedef MQCD *PMQCD;

typedef struct {
	char id[4];
	MQLONG Version, AuthenticationType;
	char reserved1[4];
	void *CSPUserIdPtr;
	MQLONG useroffset, CSPUserIdLength;
	char reserved2[8];
	void *CSPPasswordPtr;
	MQLONG passwordoffset, CSPPasswordLength;
} MQCSP;

typedef struct {
	char id[4];
	MQLONG Version, Options, cdoffset;
	MQCD *ClientConnPtr;
	char tag[128];
	MQSCO *SSLConfigPtr;
	MQLONG scooffset;
	char connid[24];
	MQLONG cspoffset;
	MQCSP *SecurityParmsPtr;
	char rest[72];
} MQCNO;

#define MQCNO_DEFAULT {'C', 'N', 'O', ' '}, 1
#define MQCSP_DEFAULT {'C', 'S', 'P', ' '}, 1
#define MQBO_DEFAULT {'B', 'O', ' ', ' ', 1}
enum { MQCC_OK, MQCNO_NONE = 0, MQRC_NONE = 0, MQCSP_AUTH_USER_ID_AND_PWD = 1, MQCNO_VERSION_5 = 5, MQIA_FIRST = 1, MQIA_LAST = 2000 };
#define MQCD_CURRENT_LENGTH sizeof(MQCD)
#define MQOD_CURRENT_LENGTH sizeof(MQOD)
#define MQPMO_CURRENT_LENGTH sizeof(MQPMO)

/* the module uses #ifdef to detect which releases the library supports */
#define MQCMDL_LEVEL_530 530
#define MQCMDL_LEVEL_600 600
#define MQCMDL_LEVEL_700 700
#define MQCMDL_LEVEL_710 710
#define MQCMDL_LEVEL_750 750
#define MQCMDL_LEVEL_800 800

void MQCONN(char *, MQHCONN *, MQLONG *, MQLONG *);
void MQCONNX(char *, MQCNO *, MQHCONN *, MQLONG *, MQLONG *);
void MQDISC(MQHCONN *, MQLONG *, MQLONG *);
void MQOPEN(MQHCONN, MQOD *, MQLONG, MQHOBJ *, MQLONG *, MQLONG *);
void MQCLOSE(MQHCONN, MQHOBJ *, MQLONG, MQLONG *, MQLONG *);
void MQPUT(MQHCONN, MQHOBJ, MQMD *, MQPMO *, MQLONG, void *, MQLONG *, MQLONG *);
void MQPUT1(MQHCONN, MQOD *, MQMD *, MQPMO *, MQLONG, void *, MQLONG *, MQLONG *);
void MQGET(MQHCONN, MQHOBJ, MQMD *, MQGMO *, MQLONG, void *, MQLONG *, MQLONG *, MQLONG *);
void MQBEGIN(MQHCONN, MQBO *, MQLONG *, MQLONG *);
void MQCMIT(MQHCONN, MQLONG *, MQLONG *);
void MQBACK(MQHCONN, MQLONG *, MQLONG *);
void MQINQ(MQHCONN, MQHOBJ, MQLONG, MQLONG *, MQLONG, MQLONG *, MQLONG, char *, MQLONG *, MQLONG *);
void MQSET(MQHCONN, MQHOBJ, MQLONG, MQLONG *, MQLONG, MQLONG *, MQLONG, char *, MQLONG *, MQLONG *);
void MQSUB(MQHCONN, MQSD *, MQHOBJ *, MQHOBJ *, MQLONG *, MQLONG *);
#endif
