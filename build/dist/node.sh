# The node's part of build/dist.sh.
# shellcheck shell=sh

node_platforms="linux/amd64 linux/arm64 windows/amd64 darwin/arm64"
node_command=./node/cmd/signalbox
node_version_variable=main.version

# node_release makes the node's archives, packages, images and bill of materials.
node_release() {
	for platform in $node_platforms; do
		node_folder "${platform%/*}" "${platform#*/}"
		pack "$name"
	done
	node_documents
	for platform in $node_platforms; do
		case $platform in
		linux/*)
			node_package_files "${platform#*/}"
			package signalbox "${platform#*/}" "$from"
			node_image "${platform#*/}"
			;;
		esac
	done
	say "signalbox-$version.cdx.json"
	inventory cyclonedx -ui frontend -name signalbox -version "$version" -time "$when" \
		"$stage"/signalbox-"$version"-*/signalbox "$stage"/signalbox-"$version"-*/signalbox.exe >"dist/signalbox-$version.cdx.json"
}

# node_image writes the container image for architecture $1.
node_image() {
	name=signalbox-$version-linux-$1
	say "$name.oci.tar"
	go run ./build/image -version "$version" -time "$when" -o "dist/$name.oci.tar" \
		"$stage/$name/signalbox" LICENSE NOTICE "$stage/$name/THIRD-PARTY-LICENSES.txt"
}

# node_modules lists the Go modules of the node on all platforms. The tag ui adds none.
node_modules() {
	for platform in $node_platforms; do
		CGO_ENABLED=0 modules "${platform%/*}" "${platform#*/}" "$node_command" "" || return
	done
}

# node_test_package writes the amd64 .deb to $1. It omits the compression, which takes minutes.
node_test_package() {
	node_folder linux amd64
	node_documents
	node_package_files amd64
	sed 's/compression: xz/compression: none/' build/linux/signalbox.yaml >"$stage/signalbox.yaml"
	VERSION=$version ARCH=amd64 STAGE=$from "${NFPM:?is set by make}" package -f "$stage/signalbox.yaml" -p deb -t "$1" >/dev/null
}

# node_folder builds the node for $1/$2 into folder $name of the stage, with its documents.
node_folder() {
	name=signalbox-$version-$1-$2
	binary=signalbox
	[ "$1" != windows ] || binary=signalbox.exe
	say "$name"
	mkdir -p "$stage/$name"
	compile "$1" "$2" "$node_command" "$stage/$name/$binary" -tags ui -ldflags "-s -w -X $node_version_variable=$version -X $signing_key_variable=$public_key"
	inventory licences -ui frontend "$stage/$name/$binary" >"$stage/$name/THIRD-PARTY-LICENSES.txt"
	cp README.md CHANGELOG.md LICENSE NOTICE "$stage/$name/"
	[ "$1" != linux ] || cp -R build/systemd "$stage/$name/"
}

# node_documents lets the program write its manual page and what completes its commands. A
# machine that can run none of the released programs builds one for itself.
node_documents() {
	here=$(go env GOHOSTOS)-$(go env GOHOSTARCH)
	program=$stage/signalbox-$version-$here/signalbox
	[ -x "$program" ] || compile "$(go env GOHOSTOS)" "$(go env GOHOSTARCH)" "$node_command" "$program" -ldflags "-X $node_version_variable=$version"
	"$program" version | grep -qF "$version" ||
		die "signalbox version does not print $version: is the variable still called $node_version_variable?"
	docs=$stage/node-documents
	mkdir "$docs"
	for shell in bash zsh fish; do
		"$program" completion "$shell" >"$docs/signalbox.$shell"
	done
	build/linux/manpage.sh "$program" "$version" "$(date -u -d "@$when" +%F)" | gzip -9n >"$docs/signalbox.1.gz"
}

# node_package_files collects in $from the generated files of the packages for architecture $1.
node_package_files() {
	from=$stage/node-package-$1
	mkdir "$from"
	cp -R "$stage/signalbox-$version-linux-$1"/signalbox "$stage/signalbox-$version-linux-$1"/*.txt "$stage/node-documents"/* "$from/"
	documents "$from" signalbox
}
