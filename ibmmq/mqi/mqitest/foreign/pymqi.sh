#!/bin/bash
# Runs pymqi, the library that monitoring tools in Python ask IBM MQ with, over the stand-in
# for IBM's library: its PCF commands are answered by an embedded queue manager. Needs
# Python 3 with its C headers and pip, go and cc; takes less than a minute.
#
#     [PYTHON=python3] ibmmq/mqi/mqitest/foreign/pymqi.sh
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
python=${PYTHON:-python3}
work=$(mktemp -d)
qmgr=
finish() {
	[ -z "$qmgr" ] || { kill "$qmgr" 2>/dev/null && wait "$qmgr" || true; }
	rm -rf "$work"
}
trap finish EXIT

mkdir "$work/lib"
cc -std=gnu23 -O1 -Wall -Wextra -Werror -shared -fPIC -o "$work/lib/libmqm_r.so" "$here"/../standin/*.c -lpthread
(cd "$here" && CGO_ENABLED=0 go build -o "$work/situationd" github.com/situationd/situationd/cmd/situationd)

# The package as it is published, without its bindings of the administration interface
# (MQAI) and of message properties, which share a switch.
"$python" -m pip download --quiet --no-binary :all: --no-deps --dest "$work" pymqi==1.12.13
tar -xzf "$work"/pymqi-*.tar.gz -C "$work"
package=$(echo "$work"/pymqi-*/code)
sed -i -e '/define PYMQI_FEATURE_MQAI/d' -e '/(PyCFunction)pymqe_MQ\(CRTMH\|SETMP\|INQMP\)/d' "$package/pymqi/pymqe.c"
cc -w -O1 -shared -fPIC -DPYQMI_BINDINGS_MODE_BUILD=1 -I"$here/pymqi" -I"$("$python" -c 'import sysconfig; print(sysconfig.get_path("include"))')" \
	-o "$package/pymqi/pymqe.so" "$package/pymqi/pymqe.c" -L"$work/lib" -lmqm_r

"$work/situationd" strmqm QM1 --create --data "$work/d" --listen none >"$work/out" &
qmgr=$!
until grep -q '^ready' "$work/out"; do kill -0 "$qmgr"; sleep 0.1; done
LD_LIBRARY_PATH=$work/lib MQSTANDIN_QMGRS=$work/d/qmgrs PYTHONPATH=$package "$python" "$here/pymqi/inquire.py"
