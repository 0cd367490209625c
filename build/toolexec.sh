#!/bin/sh
# The -toolexec program of build/env.sh. It tunes the compiler and the linker, and optionally caches
# linked executables, which the go command does not. The variables that it sets do not reach tests.
#
# SIGNALBOX_LINK_CACHE_KB enables the cache and limits its size. The key is the build ID, which the
# go command derives from all inputs of the link. The least recently used executables are evicted.
set -eu
# Fewer garbage collections save a third of the compiler's CPU time.
export GOGC="${GOGC:-400}" GOMEMLIMIT="${GOMEMLIMIT:-4GiB}"
[ "${1##*/}" = link ] || exec "$@"
# The linker is no faster with more threads, and they cost a fifth of its CPU time.
export GOMAXPROCS=1
[ -n "${SIGNALBOX_LINK_CACHE_KB:-}" ] || exec "$@"

output='' id='' previous=''
for argument; do
	[ "$previous" != -o ] || output=$argument
	case $argument in
	-buildid=*) id=${argument#*=} ;;
	esac
	previous=$argument
done
[ -n "$output" ] && [ -n "$id" ] || exec "$@"

folder=${XDG_CACHE_HOME:-${HOME:-}/.cache}/signalbox-test/link
cached=$folder/$(printf %s "$id" | tr / +)
if cp "$cached" "$output" 2>/dev/null; then
	touch -c "$cached"
	exit 0
fi
"$@"

evict() {
	# shellcheck disable=SC2012 # build IDs contain no spaces
	ls -lt "$folder" | awk -v limit="$SIGNALBOX_LINK_CACHE_KB" 'NR > 1 { used += $5 / 1024 } used > limit + 0 { print $NF }' |
		while read -r old; do rm -rf "${folder:?}/$old"; done
}

# A cache that cannot be written only costs time.
if mkdir -p "$folder" && cp "$output" "$folder/new.$$" && mv "$folder/new.$$" "$cached"; then
	evict
else
	rm -f "$folder/new.$$"
fi 2>/dev/null || true
