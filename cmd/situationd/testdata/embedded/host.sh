# Imitates hosts with the package for docs/without-ibm-mq.md. Each is a folder, and all listen on loopback.
clone=$PWD
program=$(command -v situationd)

# eventually COMMAND...: repeats the command until it succeeds, for three minutes.
eventually() {
	local end=$((SECONDS + 180))
	until "$@"; do
		[ $SECONDS -lt $end ] || { echo "never true: $*"; return 1; }
		sleep 0.1
	done
}

has_ended() { ! grep -qs '^State:[[:space:]]*[^ZX]' "/proc/$1"/task/*/status; }
await() { eventually has_ended "$(cat "host/run/$1.pid")"; rm "host/run/$1.pid"; }
crash() { kill -KILL "$(cat "host/run/$1.pid")"; await "$1"; }
depth() { echo "DISPLAY QLOCAL($2) CURDEPTH" | situationd mqsc "$1" | sed -n 's/.*CURDEPTH(\([0-9]*\)).*/\1/p'; }

# on HOST: the next commands run on that host.
on() {
	export MANUAL_ROOT=$clone/$1 HOME=$clone/$1
	export SITUATIOND_CONFIG_DIR=$HOME/host/etc/situationd SITUATIOND_DATA=$HOME/host/var/lib/situationd
	units=$HOME/host/etc/systemd/system
	mkdir -p "$units" "$SITUATIOND_CONFIG_DIR" "$HOME"/host/{run,usr/local/bin}
	cp units/*.service "$units"
	sed 's/situationd.yaml/%i.yaml/' units/situationd.service >"$units/situationd@.service"
}
on .

make() { mkdir -p bin; }
go() { cp "built/$4" "$3"; }

# The stand-in for systemctl knows neither the host's paths nor Type=notify.
systemctl() {
	local unit run=$HOME/host/run
	sed -Ei "s#=/usr/bin/situationd#=$program#; s#([ =])/(etc|var/lib|usr/local)/#\1$HOME/host/\2/#" "$units"/*.service
	[ "$*" != 'stop situationd*' ] || { command systemctl "$@"; return; }
	for unit in "${@:2}"; do
		[ "$unit" != --now ] || continue
		[ "$1" != enable ] || command systemctl enable "$unit"
		[ ! -e "$run/$unit.pid" ] || command systemctl stop "$unit"
		[ "$1" != stop ] || continue
		: >"$run/$unit.log"
		command systemctl start "$unit"
		[ "$HOME" -ef "$clone" ] || ln -sf "$run/$unit.pid" "host/run/${HOME##*/}-$unit.pid" # the test ends these
		case $unit in
		situationd-cluster@*) eventually grep -q '^ready ' "$run/$unit.log" ;;
		situationd*) "$program" status --config "$SITUATIOND_CONFIG_DIR/${unit#*@}.yaml" --wait 2m >/dev/null ;;
		esac
	done
}

# init gets free ports. Outside /etc it only prints the start of the daemons, so this function starts their units.
situationd() {
	case "$*" in
	'init --yes')
		set -- init --yes --member QM1=127.0.0.1:9420 --member QM2=127.0.0.1:9421 --member QM3=127.0.0.1:9422 --member QM4=127.0.0.1:9423 ;;
	'init --yes '*) ;;
	'run '* | 'cluster start '*) exec "$program" "$@" ;; # a background job must get the test's signal
	*) "$program" "$@"; return ;;
	esac
	"$program" "$@" | tee init.out
	systemctl enable $(sed -En 's|^ *situationd run --config .*/(.*)\.yaml|situationd@\1|; s/@situationd$//; /^situationd(@|$)/p' init.out)
}
