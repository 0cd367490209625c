#!/bin/sh
# Lints this platform's Go files with golangci-lint ($1), and compiles the node and the app for Windows.
# With "all" as $2, it lints every Go file, and compiles them for macOS instead.
#
# Each build configuration lints only the packages with files that no earlier one included.
# A file that none of them includes is an error.
set -eu
cd "$(dirname "$0")/.."
. build/env.sh
golangci=${1:?name the golangci-lint binary}
export LC_ALL=C
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
status=0

# files prints the files in these fields of `go list`, as ./DIRECTORY/NAME.
files() {
	format=
	for field; do format="$format{{range .$field}}{{\$.ImportPath}}/{{println .}}{{end}}"; done
	go list -e -find -tags "$tags" -f "$format" ./... | sed 's/^signalbox\.internal/./' | sort
}

# lint checks the system $1 and architecture $2 with the build tags $3.
lint() {
	export GOOS="$1" GOARCH="$2"
	tags=${3:-}
	files GoFiles TestGoFiles XTestGoFiles | comm -23 - "$work/linted" >"$work/new"
	files IgnoredGoFiles >>"$work/ignored"
	sort -o "$work/linted" "$work/linted" "$work/new"
	[ -s "$work/new" ] || return 0
	echo "==> golangci-lint run for $1/$2${tags:+ with -tags $tags}"
	# shellcheck disable=SC2046 # one word per package
	"$golangci" run --build-tags "$tags" $(sed 's,/[^/]*$,,' "$work/new" | sort -u) || status=1
}

# compile builds the node and the app for the system $1 and architecture $2.
compile() {
	echo "==> compile the node and the app for $1/$2"
	GOOS=$1 GOARCH=$2 go build ./node/cmd/signalbox . || status=1
}

# Exempt: the first only embeds frontend/dist, which need not be built; no supported system uses the second.
printf '%s\n' ./frontend/embed_ui.go ./odb/sqldb/volume/of_other.go >"$work/linted"
if [ "${2:-}" != all ]; then
	lint "$(go env GOOS)" "$(go env GOARCH)"
	compile windows amd64
	exit $status
fi
lint linux amd64
lint darwin arm64 # before Windows, for which some tests do not compile
lint windows amd64
lint linux amd64 testkind
lint linux riscv64 race

for file in $(sort -u "$work/ignored" | comm -23 - "$work/linted"); do
	echo "$file is not linted: add its build configuration to build/golint.sh" >&2
	status=1
done

compile darwin arm64
exit $status
