#!/bin/sh
# The user interface: its npm packages, its build into frontend/dist, its tests.
#
#   build/ui.sh deps|build|fresh|test|lint    fresh builds when something is newer than the last
#       build; lint looks over all TypeScript of the repository, by .oxlintrc.json
#   build/ui.sh templates                     renders the code templates into build/dev/templates
#   build/ui.sh programs                      builds the UI, the node and the console for e2e
#   build/ui.sh test --json                   prints events for build/tiers, as does e2e --json
#   build/ui.sh e2e [--short] [--json] [FOLDER] [AREA…]
#       drives it in Chromium against a real cluster; pictures go into FOLDER, which has a
#       slash in it; areas are the files of frontend/e2e, or the groups of its run.mjs (all without one).
#       The short form audits each screen once, in one theme, and uses fewer definitions
#   build/ui.sh pictures [NAME…]              retakes the pictures in docs/images (all without a name)
#
# The versions are those of frontend/package-lock.json, no others.
set -eu
here=$PWD
cd "$(dirname "$0")/../frontend"

# fresh says whether the last build has all that the pages are made of.
fresh() {
	[ -f dist/index.html ] && [ -z "$(find src public index.html package-lock.json tsconfig.json vite.config.ts \
		../LICENSE ../NOTICE ../CHANGELOG.md ../docs ../node/sdk/typescript ../node/cli/skeleton -newer dist/index.html)" ]
}

if [ "${1:-}" = fresh ]; then
	! fresh || exit 0
	set -- build
fi

../build/setup.sh nodejs npm
# npm ci empties node_modules, which removes the stamp of any other lock file.
stamp=node_modules/.installed-$(cksum <package-lock.json | tr ' ' -)
if [ ! -f "$stamp" ]; then
	echo "==> npm ci in frontend (when package-lock.json changed)"
	npm ci --no-audit --no-fund --loglevel=error
	touch "$stamp"
fi

bundle() {
	node_modules/.bin/vite build --logLevel warn
	node size.mjs
}

build_programs() {
	. ../build/env.sh
	fresh || bundle
	mkdir -p ../build/dev
	echo "==> go build the node and the console"
	(cd .. && go build -tags testkind,ui -o build/dev/e2e-node ./node/cmd/signalbox &&
		go build -o build/dev/e2e-console ./app/console)
}

case ${1:-build} in
deps) ;;
build)
	echo "==> vite build (into frontend/dist)"
	bundle
	;;
test)
	echo "==> vitest run (frontend)"
	reporter=dot
	[ "${2:-}" != --json ] || reporter=./reporter.ts
	files= # all, but in the bench tier only those with a time limit
	[ "${SIGNALBOX_TEST_TIER:-}" != bench ] || files=$(grep -rl 'import .*within.*/testkit' src)
	node_modules/.bin/vitest run --reporter=$reporter $files
	;;
templates) node templates/render.mjs ;;
lint)
	node templates/render.mjs
	echo "==> oxlint --type-aware (all TypeScript; .oxlintrc.json has the rules)"
	PATH=$PWD/node_modules/.bin:$PATH
	cd .. && oxlint --type-aware --quiet --deny-warnings frontend node/sdk/typescript node/internal/ops/demo node/internal/importer build
	# oxlint skips folders that Git ignores, so the files are named. A mapping has a line per field.
	oxlint --type-aware --quiet --deny-warnings --allow max-lines-per-function build/dev/templates/typescript/*/src/*.ts
	;;
programs) build_programs ;;
e2e)
	../build/setup.sh chromium
	build_programs
	shift
	flags=
	while [ "${1:-}" = --short ] || [ "${1:-}" = --json ]; do flags="$flags $1" && shift; done
	case ${1:-} in
	/*) folder=$1 && shift && set -- --shots "$folder" "$@" ;;
	*/*) folder=$here/$1 && shift && set -- --shots "$folder" "$@" ;;
	esac
	if [ "$*" != demo ]; then # the tests have no network; the smoke set's area needs no server
		../build/testservers/npm.sh opcua server.mjs >/dev/null
		../build/testservers/npm.sh oidc provider.mjs >/dev/null
	fi
	set -- $flags "$@"
	echo "==> node e2e/run.mjs $* (a real cluster, a real browser)"
	../build/setup.sh iproute2 # clusters announce themselves, and no network may hear of these
	../build/ownnet/ownnet.sh node e2e/run.mjs ../build/dev/e2e-node ../build/dev/e2e-console "$@"
	;;
pictures)
	../build/setup.sh chromium iproute2 pngquant
	build_programs
	shift
	echo "==> node e2e/pictures.mjs $* (into docs/images)"
	../build/ownnet/ownnet.sh node e2e/pictures.mjs ../build/dev/e2e-node ../build/dev/e2e-console ../docs/images "$@"
	;;
*)
	echo "build/ui.sh: unknown command $1; expected deps, build, fresh, test, templates, lint, programs, e2e or pictures" >&2
	exit 1
	;;
esac
