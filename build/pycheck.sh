#!/bin/sh
# Checks the Python SDK and templates with ruff and mypy --strict; with --fix, formats the SDK instead.
# Both tools are installed into .tools on first use: from conda-forge if micromamba is
# available, and otherwise from PyPI.
set -eu
cd "$(dirname "$0")/.."

ruff=0.16.9
mypy=2.3.0
tools=$PWD/.tools/ruff-$ruff-mypy-$mypy

if [ ! -f "$tools/complete" ]; then
	rm -rf "$tools"
	if command -v micromamba >/dev/null; then
		echo "==> micromamba create ruff=$ruff mypy=$mypy from conda-forge into .tools (once)"
		micromamba create --yes --quiet --override-channels --channel conda-forge --prefix "$tools" "ruff=$ruff" "mypy=$mypy" >/dev/null
	else
		echo "==> pip install ruff==$ruff mypy==$mypy into .tools (once)"
		python3 -c 'import ensurepip' 2>/dev/null || build/setup.sh python3-venv
		python3 -m venv "$tools"
		"$tools/bin/pip" install --quiet "ruff==$ruff" "mypy==$mypy"
	fi
	touch "$tools/complete"
fi

cycles=$PWD/build/pycycles.py
templates=$PWD/build/dev/templates/python
[ "${1:-}" = --fix ] || build/ui.sh templates
cd node/sdk/python
export RUFF_NO_CACHE=true
if [ "${1:-}" = --fix ]; then
	"$tools/bin/ruff" check --quiet --select I --fix
	exec "$tools/bin/ruff" format --quiet . "$cycles"
fi
echo "==> ruff format --check (fix with: make fmt), ruff check, mypy --strict, import cycles"
"$tools/bin/ruff" format --quiet --diff . "$cycles"
"$tools/bin/ruff" check --quiet . "$cycles"
"$tools/bin/mypy" --no-error-summary --cache-dir "$tools/cache" . "$cycles"
"$tools/bin/python" "$cycles" signalbox

echo "==> ruff check, mypy --strict (rendered templates)"
for package in "$templates"/*; do
	# The length of a line and the order of imports depend on the user's names.
	"$tools/bin/ruff" check --quiet --config pyproject.toml --ignore E501,I "$package"/*.py
	"$tools/bin/mypy" --no-error-summary --cache-dir "$tools/cache" "$package"/*.py
done
