#!/bin/sh
# Prints the version of the checkout: the base from build/VERSION, the number of commits and the
# commit's hash. dpkg and rpm sort it by the base, then by the number. Tags play no part, because
# a clone may have none.
#
#   1.1.0+258.g0123abc         a commit
#   1.1.0+258.g0123abc.dirty   with uncommitted changes
#   1.1.0                      sources without their Git history
#
# "build/version.sh windows" prints four numbers instead: 1.1.0.258.
set -eu
cd "$(dirname "$0")/.."

base=$(cat build/VERSION)
count=0
[ ! -e .git ] || count=$(git rev-list --count HEAD)

if [ "${1:-}" = windows ]; then
	[ "$count" -le 65535 ] || count=65535 # each number has 16 bits
	echo "$base.$count"
elif [ "$count" = 0 ]; then
	echo "$base"
else
	echo "$base+$count.g$(git rev-parse --short=7 HEAD)$([ -z "$(git status --porcelain)" ] || echo .dirty)"
fi
