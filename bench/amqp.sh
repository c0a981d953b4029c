#!/usr/bin/env bash
# Applications over AMQP 1.0, beside ActiveMQ Artemis. README.md has the method.
#
#   bench/amqp.sh outages [-rows killed,slow] [-contenders max-job,artemis-1s] [-rounds 3] [-release PATH] [-keep]
#   bench/amqp.sh throughput [-rows send,memory] [-contenders read-ahead,artemis] [-rounds 3] [-release PATH] [-scale 1]
#
# -release names the binary of the last release, which then runs as one more contender.
# Needs a JDK 25 and Maven 3.10. SITUATIOND is a binary to measure instead of a new build,
# and BENCH_DIR a folder on the disk to measure. Tables go to stdout, progress to stderr.
set -euo pipefail
case ${1:-} in
outages | throughput) ;;
*) echo "usage: $0 outages|throughput [-h] [FLAG...]" >&2; exit 2 ;;
esac
here=$(cd "$(dirname "$0")" && pwd)
bin=$(mktemp -d "${BENCH_DIR:-/tmp}/bench.XXXXXX")
trap 'rm -rf "$bin"' EXIT
if [ -z "${SITUATIOND:-}" ]; then
	SITUATIOND=$bin/situationd
	CGO_ENABLED=0 go build -C "$here/.." -trimpath -o "$SITUATIOND" ./cmd/situationd
fi
CGO_ENABLED=0 go build -C "$here" -o "$bin/bench" .
mvn --batch-mode --quiet --file "$here/jms" compile >&2
sync # or the system writes out the new programs during the measurement
"$bin/bench" "$1" -situationd "$SITUATIOND" -jms "$here/jms" -dir "${BENCH_DIR:-/tmp}" "${@:2}"
