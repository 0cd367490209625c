#!/bin/sh
# The desktop app from source.
#
#   build/desktop.sh build [FILE]    builds it, into build/dev/signalbox-desktop when no file is named
#   build/desktop.sh run [ARG...]    builds it and the node binary that it runs, and starts it
#   build/desktop.sh windows         compiles it for Windows, to see that it does
set -eu
cd "$(dirname "$0")/.."
. build/env.sh

tags=desktop,production
if [ "$(uname -s)" = Linux ]; then
	tags=$tags,webkit2_41
fi

build() {
	if [ "$(uname -s)" = Linux ]; then
		build/setup.sh gcc pkg-config libgtk-3-dev libwebkit2gtk-4.1-dev
	fi
	build/ui.sh fresh
	echo "==> go build -tags $tags . (the first time takes a minute or two)"
	CGO_ENABLED=1 go build -tags "$tags" -ldflags "-s -w -X main.version=$(build/version.sh || cat build/VERSION)" -o "$1" .
}

case ${1:-} in
build)
	build "${2:-build/dev/signalbox-desktop}"
	;;
run)
	shift
	build build/dev/signalbox-desktop
	echo "==> go build -tags ui ./node/cmd/signalbox (for the local cluster)"
	go build -tags ui -ldflags "-s -w -X main.version=$(build/version.sh || cat build/VERSION)" -o build/dev/ ./node/cmd/signalbox
	echo "==> build/dev/signalbox-desktop $*"
	exec build/dev/signalbox-desktop "$@"
	;;
windows)
	build/ui.sh fresh
	echo "==> GOOS=windows go build -tags desktop,production ."
	GOOS=windows go build -tags desktop,production -ldflags "-s -w -H windowsgui" -o build/dev/signalbox-desktop.exe .
	;;
*)
	echo "build/desktop.sh: expected build, run or windows" >&2
	exit 2
	;;
esac
