# The Go settings of all development builds. The Makefile and the scripts use them, so they share
# one build cache. To share it from a shell or an editor, run this in the repository first:
#
#   . build/env.sh
#
# shellcheck shell=sh

# The node is a static binary. Only the race detector and the desktop window need cgo.
export CGO_ENABLED=0

# -trimpath          makes cache keys independent of the checkout's path.
# -dwarf=false, -s   omit what only a debugger needs; stack traces and profiles do not.
# -buildvcs=false    prevents a commit from changing the binary, and thus from rerunning its tests.
# -vet=off           leaves vet to make lint.
case ${GOFLAGS:-} in
*all=-dwarf=false*) ;; # already set
*)
	GOFLAGS="$(go env GOFLAGS) -trimpath -gcflags=all=-dwarf=false '-ldflags=-s -w' -buildvcs=false -vet=off"
	# GOFLAGS cannot express a path that has quotes. Without toolexec.sh, builds are only slower.
	case $(go env GOMOD) in
	*[\'\"]*) ;;
	*) GOFLAGS="$GOFLAGS \"-toolexec='$(dirname "$(go env GOMOD)")/build/toolexec.sh'\"" ;;
	esac
	export GOFLAGS
	;;
esac
