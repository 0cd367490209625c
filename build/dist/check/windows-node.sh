#!/bin/sh
# Tests the node's Windows archive in Wine. make distcheck runs it; alone, it needs no container:
#
#   build/dist/check/windows-node.sh dist/signalbox-VERSION-windows-amd64.zip
set -eu
archive=$(realpath "${1:?specify the Windows archive of the node}")
cd "$(dirname "$0")/../../.."
build/setup.sh go unzip wine wine64 gcc-mingw-w64-x86-64-win32
unpacked=$(mktemp -d)
trap 'rm -rf "$unpacked"' EXIT
unzip -qj "$archive" '*/signalbox.exe' -d "$unpacked"
SIGNALBOX_TEST_WINDOWS_BINARY=$unpacked/signalbox.exe SIGNALBOX_TEST_TIER=integration SIGNALBOX_TEST_REQUIRE=1 \
	go test -vet=off -count=1 ./node/tests/windows
