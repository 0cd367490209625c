#!/bin/sh
# npm.sh FOLDER SCRIPT
# Installs a server's script and its locked dependencies in the user's cache directory, once, and prints its path there.
set -eu
cd "$(dirname "$0")/$1"

cache=${XDG_CACHE_HOME:-$HOME/.cache}/signalbox-test
target=$cache/$1-$(cat package-lock.json "$2" | cksum | cut -d' ' -f1)
if [ ! -d "$target" ]; then
	mkdir -p "$cache"
	partial=$(mktemp -d "$cache/new-XXXXXX")
	trap 'rm -rf "$partial"' EXIT
	cp package.json package-lock.json "$2" "$partial/"
	npm ci --prefix "$partial" --ignore-scripts --prefer-offline --no-audit --no-fund --loglevel=error >&2
	node -e 'fs.renameSync(...process.argv.slice(1))' "$partial" "$target" || [ -d "$target" ] # another run may have been faster
fi
echo "$target/$2"
