#!/bin/bash
# Runs a client that nobody here wrote, the Rust crate mqi, over the stand-in for IBM's
# library: its tests of connections and objects, and its example, whose message the
# program q then gets. Needs cargo and its registry, go and cc; takes some minutes.
#
#     ibmmq/mqi/mqitest/foreign/run.sh
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
work=$(mktemp -d)
qmgr=
finish() {
	[ -z "$qmgr" ] || { kill "$qmgr" 2>/dev/null && wait "$qmgr" || true; }
	rm -rf "$work"
}
trap finish EXIT

mkdir "$work/lib"
cc -std=gnu23 -O1 -Wall -Wextra -Werror -shared -fPIC -o "$work/lib/libmqm_r.so" "$here"/../standin/*.c "$here"/*.c -lpthread
(cd "$here" && CGO_ENABLED=0 go build -o "$work/situationd" github.com/situationd/situationd/cmd/situationd)
printf 'DEFINE QLOCAL(%s)\n' DEV.QUEUE.1 TEST >"$work/create.mqsc"
"$work/situationd" strmqm QM1 --create --data "$work/d" --listen 127.0.0.1:0 --mqsc "$work/create.mqsc" >"$work/out" &
qmgr=$!
until grep -q '^ready' "$work/out"; do kill -0 "$qmgr"; sleep 0.1; done

# The crate is taken as it is published; its tests are part of it.
cargo init --quiet --name probe "$work/probe"
(cd "$work/probe" && cargo add --quiet mqi@0.4.1 --no-default-features --features dlopen2,mqai,mqc_9_3_0_0 && cargo fetch --quiet)
cp -r "$(echo "${CARGO_HOME:-$HOME/.cargo}"/registry/src/*/mqi-0.4.1)" "$work/mqi"
cd "$work/mqi"
export LD_LIBRARY_PATH=$work/lib MQSTANDIN_QMGRS=$work/d/qmgrs MQSTANDIN_DEFAULT=QM1
cargo test --quiet --no-default-features --features dlopen2,mqai,mqc_9_3_0_0 --test object --test dlopen2
cargo run --quiet --no-default-features --features dlopen2,mqai,mqc_9_3_0_0 --example dlopen
"$work/situationd" q --data "$work/d" -m QM1 -I TEST | tee "$work/got"
grep -qx test "$work/got" && echo "the crate's message arrived"
