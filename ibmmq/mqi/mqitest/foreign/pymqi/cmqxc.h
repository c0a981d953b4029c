/* pymqi includes this file, but everything it needs is in cmqc.h. */
