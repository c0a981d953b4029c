#!/bin/bash
# Rehearses a release of the last commit in a clone. Then it gets the program in the two ways that need no package
# manager, the tar file and go install, and runs the demo of each in an empty folder.
set -euo pipefail
cd "$(dirname "$0")/../.."
. packaging/test/lib.sh
module=$(go list -m)
number=$(sed -n 's/^## \([0-9][^ ]*\) .*/\1/p' CHANGELOG.md | head -1)

# runs PROGRAM VERSION: the program prints that version, which is a pattern, and its demo passes.
runs() {
	local home
	home=$(mktemp -d -p "$scratch")
	"$1" version | tee "$scratch/version"
	tr '~' - <"$scratch/version" | grep -Eqx "situationd $2" || fail "the version is not $2"
	(cd "$home" && env -i HOME="$home" PATH=/usr/bin:/bin "$1" demo) | tee "$scratch/demo" | tail -3
	[ "$(tail -1 "$scratch/demo")" = "demo: ok" ] || fail "the demo"
}

step "a tag must have the changelog's number"
git clone -q --shared --no-tags . "$scratch/clone"
in_clone() { git -C "$scratch/clone" -c user.name=test -c user.email=test@situationd.invalid "$@"; }
sed -i "s/^## $number (unreleased)/## $number ($(date +%F))/" "$scratch/clone/CHANGELOG.md"
in_clone commit -q --all --allow-empty -m "Release $number"
in_clone tag "v$number"
in_clone tag v99.0.0
if "$scratch/clone/.ci/release" v99.0.0 2>"$scratch/refusal"; then fail "a wrong tag was built"; fi
grep "builds version $number;" "$scratch/refusal"

step "packages and checksums"
ARCHS=amd64 "$scratch/clone/.ci/release" "v$number"
built=$scratch/clone/dist/v$number
[ "$(grep -cF "${number/-/\~}" "$built/SHA256SUMS")" = 3 ] || fail "deb, rpm and tar file do not all have the number"

step "the tar file"
mkdir "$scratch/tar"
tar -xzf "$built"/*.tar.gz -C "$scratch/tar"
(cd "$scratch/tar"/situationd-* && ./situationd check examples/situationd.yaml etc/situationd.yaml)
runs "$scratch/tar"/situationd-*/situationd "$number"

step "go install, from a local repository that stands for the module's address"
git init -q --bare --initial-branch main "$scratch/repository"
git -C "$scratch/repository" fetch -q "$PWD" HEAD:main
# The libraries come from the module cache of this machine, which has verified them. That cache stays unchanged.
go mod download
proxy=file://$(go env GOMODCACHE)/cache/download,$(go env GOPROXY)
(
	cd "$scratch"
	export GIT_CONFIG_COUNT=1 GIT_CONFIG_KEY_0="url.file://$scratch/repository.insteadOf" GIT_CONFIG_VALUE_0="https://$module"
	export GONOPROXY=$module GOPROXY=$proxy GOSUMDB=off GOMODCACHE=$scratch/modules GOBIN=$scratch/bin
	go install -modcacherw -trimpath "$module/cmd/situationd@main"
)
runs "$scratch/bin/situationd" "$number(-dev\.[0-9]{14}\.g$(git rev-parse HEAD | cut -c1-8))?"
step "ok"
