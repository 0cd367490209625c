#!/bin/sh
# Runs a Windows program in Debian's Wine, with this process's ID, streams and exit status.
#
#   build/wine.sh PROGRAM.exe ARGUMENT...
#   GOOS=windows go test -exec "$PWD/build/wine.sh" ./odb/atomicfile
#   build/wine.sh --boot   starts Wine and its services, and leaves them running
#   build/wine.sh --kill   ends every process of the prefix
#
# WINEPREFIX is the Windows installation, which is created on first use (default: .tools/wine).
set -eu
root=$(cd "$(dirname "$0")/.." && pwd)
wine=/usr/lib/wine/wine64
server=/usr/lib/wine/wineserver64
shim=$root/build/windows/wine-shim.c

export WINEPREFIX="${WINEPREFIX:-$root/.tools/wine}" WINEARCH=win64 WINEDEBUG="${WINEDEBUG:--all}"
# Load the shim, and neither download Mono and Gecko nor add entries to the host's menu.
export WINEDLLOVERRIDES='bcryptprimitives=n;mscoree=;mshtml=;winemenubuilder.exe='
export LC_ALL=C.UTF-8 # the encoding of file names
unset DISPLAY WAYLAND_DISPLAY

die() {
	printf 'build/wine.sh: %s\n' "$*" >&2
	exit 125
}

# detached runs a command whose background processes must hold neither the caller's pipes nor the lock.
detached() { (cd / && "$@") </dev/null >"$WINEPREFIX/boot.log" 2>&1 9>&-; }
must() { detached "$@" || die "$* failed: $(cat "$WINEPREFIX/boot.log")"; }

# boot starts Wine unless it is running. It exits after $1 idle seconds, or never if $1 is empty.
boot() {
	mkdir -p "$WINEPREFIX"
	exec 9>"$WINEPREFIX/boot.lock"
	flock 9
	if detached "$server" "-p$1"; then must "$wine" cmd /c exit; fi
	if ! cmp -s "$shim" "$WINEPREFIX/shim.c"; then
		must "$wine" winecfg -v win10
		must x86_64-w64-mingw32-gcc -shared -O1 -Wall -Werror -o "$WINEPREFIX/bcryptprimitives.dll" "$shim" -ladvapi32
		mv "$WINEPREFIX/bcryptprimitives.dll" "$WINEPREFIX/drive_c/windows/system32/"
		cp "$shim" "$WINEPREFIX/shim.c"
	fi
	exec 9>&-
}

[ -x "$wine" ] || die "Wine is not installed; run: build/setup.sh wine wine64 gcc-mingw-w64-x86-64-win32"
case ${1:-} in
'') die "usage: build/wine.sh PROGRAM.exe ARGUMENT... | --boot | --kill" ;;
--boot) boot '' ;;
--kill)
	"$server" -k || true # it fails if Wine is not running
	"$server" -w
	;;
*)
	boot 10
	exec "$wine" "$@"
	;;
esac
