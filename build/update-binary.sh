#!/bin/sh
# Builds package $2 into file $1, and leaves that file untouched if its contents are the same.
# Go's test cache compares modification times, and go build updates them even if nothing changed.
set -eu
go build -o "$1.built" "$2"
cmp -s "$1.built" "$1" || { cp "$1.built" "$1.new" && mv "$1.new" "$1"; }
