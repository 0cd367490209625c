#!/bin/sh
# Checks the types of all TypeScript in the repository: every folder that has a tsconfig.json,
# including the rendered templates. The compiler comes from npm into .tools on first use.
set -eu
cd "$(dirname "$0")/.."
. build/env.sh

version=7.1.2
tools=.tools/typescript-$version
tsc=$tools/node_modules/.bin/tsc

build/ui.sh templates
go test ./node/internal/integration/generate -run TestGeneratedCode -render "$PWD/build/dev/templates/integrations"
projects=$(find . \( -name node_modules -o -name dist -o -name testdata -o -path './.*' \) -prune -o -name tsconfig.json -print | sort)
[ -n "$projects" ] || exit 0

if [ ! -x "$tsc" ]; then
	echo "==> npm install typescript@$version into .tools (once)"
	npm install --prefix "$tools" --no-save --no-audit --no-fund --loglevel=error "typescript@$version"
fi
for project in $projects; do
	echo "==> tsc -p ${project#./}"
	"$tsc" --noEmit -p "$project"
done
