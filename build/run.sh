#!/bin/sh
# Builds the node with the web console, and runs it with the demo.
set -eu
cd "$(dirname "$0")/.."
. build/env.sh

# While the UI builds, compile all packages that do not embed it.
packages=$(go list -deps -f '{{if not .Standard}}{{.ImportPath}} {{join .Deps " "}} {{end}}' ./node/cmd/signalbox |
	grep -v 'signalbox\.internal/frontend ' | cut -d ' ' -f 1)
echo "==> go build the node's packages"
# shellcheck disable=SC2086 # one word per package
go build $packages &
compiling=$!
trap 'kill $compiling 2>/dev/null; exit 130' INT TERM # a background job ignores Ctrl-C

tags=ui
if ! build/ui.sh fresh; then
	echo "==> cannot build the web console (see above); continuing without it"
	tags=
fi
wait $compiling
trap - INT TERM

echo "==> go build ${tags:+-tags $tags }./node/cmd/signalbox"
version=$(build/version.sh || cat build/VERSION)
case $version in
*+*) vcs=true ;; # signalbox version shows the commit
*) vcs=false ;;
esac
go build -tags "$tags" -buildvcs=$vcs -ldflags "-s -w -X main.version=$version" -o build/dev/signalbox ./node/cmd/signalbox

echo "==> signalbox up --demo --dir build/dev/demo (stop it with Ctrl-C)"
exec build/dev/signalbox up --demo --dir build/dev/demo
