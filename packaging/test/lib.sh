# Shared by the tests in this folder, which run in the root of the checkout.

# Packages of released versions and the guest's root folder take minutes to make, so they stay here.
cache=${SITUATIOND_TEST_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/situationd-test}
mirror=http://deb.debian.org/debian
mkdir -p "$cache"
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT

step() { printf '\n== %s\n' "$*"; }
fail() { echo "FAILED: $*" >&2; exit 1; }

# newest PATTERN: the package in dist/ that was built last.
newest() { ls -t dist/$1 | head -1; }

# build_release COMMIT: builds the deb and the rpm of a released version in $cache/COMMIT, unless they are there.
build_release() {
	[ ! -d "$cache/$1" ] || return 0
	git clone -q --shared --no-checkout . "$scratch/$1"
	git -C "$scratch/$1" checkout -q "$1"
	go run -C "$scratch/$1/packaging/build" . -arch amd64 -format deb,rpm
	rm -rf "$cache/$1.part"
	mv "$scratch/$1/dist" "$cache/$1.part"
	mv "$cache/$1.part" "$cache/$1"
}
