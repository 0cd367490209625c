# Signing for remote upgrades, a part of build/dist.sh. SIGNING_KEY names a minisign secret key;
# without it, nothing is signed and the binaries trust no key.
# shellcheck shell=sh

signing_key_variable=signalbox.internal/node/internal/platform/binstore.releaseKey
public_key=
[ -z "${SIGNING_KEY:-}" ] || public_key=$(go run ./build/sign "$SIGNING_KEY")

# sign_release puts the node's binaries into dist, with their signatures and the public key.
sign_release() {
	[ -n "$public_key" ] || return 0
	say "signatures by $public_key"
	set --
	for platform in $node_platforms; do
		name=signalbox-$version-${platform%/*}-${platform#*/}
		suffix=
		[ "${platform%/*}" != windows ] || suffix=.exe
		cp "$stage/$name/signalbox$suffix" "dist/$name$suffix"
		grep -qF "$public_key" "dist/$name$suffix" ||
			die "$name does not contain the public key: is the variable still called $signing_key_variable?"
		set -- "$@" "dist/$name$suffix"
	done
	go run ./build/sign "$SIGNING_KEY" "$@"
	printf 'untrusted comment: Signalbox release key\n%s\n' "$public_key" >dist/minisign.pub
}
