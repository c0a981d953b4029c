/* Stubs for the administration interface (MQAI). The Rust crate mqi resolves them all at
   startup, but nothing calls them here. */
#include <stdio.h>
#include <stdlib.h>

#define ABSENT(name) \
	void name(void); \
	void name(void) { \
		fputs(#name ": the stand-in has no administration interface\n", stderr); \
		abort(); \
	}

ABSENT(mqAddBag) ABSENT(mqAddByteString) ABSENT(mqAddByteStringFilter) ABSENT(mqAddInquiry) ABSENT(mqAddInteger)
ABSENT(mqAddInteger64) ABSENT(mqAddIntegerFilter) ABSENT(mqAddString) ABSENT(mqAddStringFilter) ABSENT(mqBagToBuffer)
ABSENT(mqBufferToBag) ABSENT(mqClearBag) ABSENT(mqCountItems) ABSENT(mqCreateBag) ABSENT(mqDeleteBag)
ABSENT(mqDeleteItem) ABSENT(mqExecute) ABSENT(mqGetBag) ABSENT(mqInquireBag) ABSENT(mqInquireByteString)
ABSENT(mqInquireByteStringFilter) ABSENT(mqInquireInteger) ABSENT(mqInquireInteger64) ABSENT(mqInquireIntegerFilter)
ABSENT(mqInquireItemInfo) ABSENT(mqInquireString) ABSENT(mqInquireStringFilter) ABSENT(mqPad) ABSENT(mqPutBag)
ABSENT(mqSetByteString) ABSENT(mqSetByteStringFilter) ABSENT(mqSetInteger) ABSENT(mqSetInteger64)
ABSENT(mqSetIntegerFilter) ABSENT(mqSetString) ABSENT(mqSetStringFilter) ABSENT(mqTrim) ABSENT(mqTruncateBag)
