#!/bin/sh
# queueEnable.sh QUEUE QMGR: the queue has a reader again. Give the instance
# back to the balancing.
set -eu
echo "ALTER QLOCAL($1) PUT(ENABLED)" | runmqsc "$2"
