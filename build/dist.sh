#!/bin/sh
# Makes everything that is released into ./dist, from what is checked out:
#
#   the node      archives for every platform, .deb, .rpm and container image for Linux
#   the desktop   archive, .deb and .rpm for Linux, archive and installer for Windows
#
# with a bill of materials of both, and SHA256SUMS over all of it. The same commit gives the
# same bytes. Called by make dist, which names the tools in NFPM and WINRES.
#
#   build/dist.sh licences   checks the licences of both programs on all platforms; builds nothing
#   build/dist.sh deb FILE   builds only the node's amd64 .deb, without compression, for tests
set -eu
cd "$(dirname "$0")/.."

version=$(build/version.sh)
when=$(git log -1 --format=%ct)
export SOURCE_DATE_EPOCH="$when" TZ=UTC LC_ALL=C
stage=$(mktemp -d)
trap 'rm -rf "$stage" resources_windows_amd64.syso' EXIT

. build/dist/common.sh
. build/dist/sign.sh
. build/dist/node.sh
. build/dist/desktop.sh

case ${1:-} in
licences)
	build/ui.sh deps
	say "licences of the node and the desktop app"
	{ node_modules && desktop_modules; } >"$stage/modules"
	# shellcheck disable=SC2046 # one word per module
	inventory check -ui frontend $(sort -u "$stage/modules")
	exit
	;;
deb)
	build/ui.sh fresh
	node_test_package "${2:?name the file to write}"
	exit
	;;
esac

# A shell that has sourced build/env.sh must produce the same release as any other.
case ${GOFLAGS:-} in *all=-dwarf=false*) unset GOFLAGS ;; esac
: "${NFPM:?is set by make dist}" "${WINRES:?is set by make dist}"
made=$version\ $(go version)\ $(node --version)${public_key:+ $public_key}
if [ "$(cat dist/.made 2>/dev/null)" = "$made" ] && [ -z "$(git status --porcelain)" ] &&
	(cd dist && sha256sum --quiet -c SHA256SUMS 2>/dev/null); then
	say "dist already contains $version (make clean removes it)"
	exit 0
fi

rm -rf dist
mkdir dist
build/ui.sh build
node_release
sign_release
desktop_release
(cd dist && sha256sum -- * >SHA256SUMS && cat SHA256SUMS)
echo "$made" >dist/.made
