#!/bin/bash
# Runs the steps of README.md unattended, and removes the containers and their volumes afterwards. The folder report gets
# the report of accept, and all logs. Set LICENSE=accept if you accept IBM's licence.
set -euo pipefail
cd "$(dirname "$0")"
if [ "${LICENSE:-}" != accept ]; then
	echo "read the licence of IBM MQ as README.md describes, and set LICENSE=accept if you agree" >&2
	exit 2
fi
mkdir -p report

# finish keeps whatever exists, also after a failure.
finish() {
	docker compose cp d2:/var/lib/situationd/daemon/QM2/accept report || true
	for service in qm1 qm2 qm3 d1 d2 d3 sender reader2 reader3; do
		docker compose logs --no-color $service >report/$service.log 2>&1 || true
	done
	docker compose down --volumes --rmi local
}
trap finish EXIT

# await FILE PATTERN ARG...: repeats a command of d2 for five minutes, until its output in report/FILE matches.
await() {
	local file=report/$1 pattern=$2 end=$((SECONDS + 300))
	shift 2
	while true; do
		docker compose exec d2 situationd "$@" >"$file" 2>&1 || true
		if grep -q "$pattern" "$file"; then return; fi
		if [ $SECONDS -ge $end ]; then
			cat "$file"
			echo "situationd $* does not print $pattern" >&2
			return 1
		fi
		sleep 2
	done
}

docker compose up -d --wait
await doctor.txt 'APP.TRIAL: protected' doctor --config d2.yaml
docker compose stop reader2
await actions.jsonl '"moved":[1-9]' actions --result done -o jsonl
docker compose start reader2
await lowered.txt '^nothing is lowered' lowered
./accept.sh --suspend 2>&1 | tee report/accept.txt
