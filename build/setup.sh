#!/bin/sh
# Installs what is missing of the named Debian packages; silent when nothing is.
#
#   build/setup.sh go gcc nodejs npm wrk python3-gevent mysql-server=9.6.0
#   build/setup.sh --optional PACKAGE...   reports what it cannot install, and succeeds
#   build/setup.sh --check PACKAGE...      installs nothing; fails if something is missing
#
# A package counts as present when what it is wanted for works, however it was
# installed. Go, Node.js and npm are only checked, because Debian's own are too old.
# What has a version is no Debian package: it comes from conda-forge into .tools,
# together with the packages that follow it after commas, as in python=3.14,pytest.
# The prefix windows- selects the build of one package for Wine.
set -eu
cd "$(dirname "$0")/.."
PATH=$PATH:/usr/sbin:/sbin # servers and iptables, which a user's PATH lacks on Debian

node_version=26
mode=required
case ${1:-} in --optional | --check) mode=${1#--} && shift ;; esac

say() { printf '==> %s\n' "$*"; }
die() {
	printf 'build/setup.sh: %s\n' "$*" >&2
	exit 1
}

# check_go demands the Go version that go.mod names, or a newer one.
check_go() {
	need=$(sed -n 's/^go //p' go.mod)
	command -v go >/dev/null || die "Go $need or newer is required, but \"go\" is not in PATH: download it from https://go.dev/dl/"
	have=$(go env GOVERSION 2>/dev/null | sed 's/^go//; s/[^0-9.].*//') || have=
	[ -n "$have" ] || die "Go $need or newer is required, and the installed version cannot read go.mod ($(go version 2>&1)): download a newer one from https://go.dev/dl/"
	oldest=$(printf '%s\n' "$need" "$have" | sort -V | head -n 1)
	[ "$oldest" = "$need" ] || die "Go $need or newer is required, but PATH has $have: download a newer one from https://go.dev/dl/"
}

# library names a library as pkg-config does.
library() {
	case $1 in
	libgtk-3-dev) echo gtk+-3.0 ;;
	libwebkit2gtk-4.1-dev) echo webkit2gtk-4.1 ;;
	*) echo "${1%-dev}" ;;
	esac
}

# works says whether what package $1 is wanted for can be used already.
works() {
	case $1 in
	gcc) command -v gcc >/dev/null && echo '#include <stdlib.h>' | gcc -E - >/dev/null 2>&1 ;;
	nodejs) node -e "process.exit(parseInt(process.versions.node) >= $node_version ? 0 : 1)" 2>/dev/null ;;
	postgresql) command -v initdb >/dev/null || ls /usr/lib/postgresql/*/bin/initdb >/dev/null 2>&1 ;;
	mariadb-server) command -v mariadbd >/dev/null ;;
	chromium) command -v "${CHROMIUM:-chromium}" >/dev/null || command -v chromium-headless-shell >/dev/null || command -v chromium-browser >/dev/null || command -v google-chrome >/dev/null ;;
	default-jdk-headless) command -v javac >/dev/null ;;
	libh2-java) [ -f /usr/share/java/h2.jar ] ;;
	samba) command -v smbd >/dev/null ;;
	openssh-server) command -v sshd >/dev/null ;;
	mosquitto-clients) command -v mosquitto_pub >/dev/null ;;
	dovecot-imapd) command -v dovecot >/dev/null ;;
	dovecot-submissiond) [ -x /usr/lib/dovecot/submission ] ;;
	samba-ad-dc) command -v samba >/dev/null && command -v winbindd >/dev/null && ls /usr/lib/*/samba/ldb/dirsync.so >/dev/null 2>&1 ;;
	samba-ad-provision) [ -d /usr/share/samba/setup/ad-schema ] ;;
	apache2-bin) command -v apache2 >/dev/null ;;
	libapache2-mod-auth-gssapi) [ -f /usr/lib/apache2/modules/mod_auth_gssapi.so ] ;;
	gss-ntlmssp) [ -d /usr/share/doc/gss-ntlmssp ] ;;
	gnupg) command -v gpg >/dev/null && command -v gpg-agent >/dev/null ;;
	php-cli) command -v php >/dev/null ;;
	php-soap) php -r 'exit(class_exists("SoapClient") ? 0 : 1);' >/dev/null 2>&1 ;;
	wine64) [ -x /usr/lib/wine/wine64 ] ;;
	gcc-mingw-w64-x86-64-win32) command -v x86_64-w64-mingw32-gcc >/dev/null ;;
	nsis) command -v makensis >/dev/null ;;
	e2fsprogs) command -v mkfs.ext4 >/dev/null ;;
	debootstrap) [ -x /usr/sbin/debootstrap ] ;;
	systemd-container) command -v systemd-nspawn >/dev/null ;;
	librsvg2-bin) command -v rsvg-convert >/dev/null ;;
	lib*-dev) pkg-config --exists "$(library "$1")" 2>/dev/null ;;
	imagemagick) command -v import >/dev/null ;;
	zbar-tools) command -v zbarimg >/dev/null ;;
	xvfb) command -v Xvfb >/dev/null ;;
	dbus) command -v dbus-daemon >/dev/null ;;
	fonts-dejavu-core) [ -d /usr/share/fonts/truetype/dejavu ] ;;
	iproute2) command -v ip >/dev/null ;;
	python3-serial-asyncio) /usr/bin/python3 -c 'import serial_asyncio' >/dev/null 2>&1 ;;
	python3-venv) /usr/bin/python3 -c 'import ensurepip' >/dev/null 2>&1 ;;
	python3-*) /usr/bin/python3 -c "import ${1#python3-}" >/dev/null 2>&1 ;; # Debian's own, whatever PATH says
	*) command -v "$1" >/dev/null ;;
	esac
}

# install_missing installs the packages in "$@" as root. If it cannot, it says why and fails.
install_missing() {
	if ! command -v apt-get >/dev/null; then
		say "only Debian and Ubuntu packages are installed automatically; use this system's package manager"
		return 1
	fi
	root=
	if [ "$(id -u)" -ne 0 ]; then
		if ! command -v sudo >/dev/null; then
			say "installing packages requires root or sudo; as root, run: build/setup.sh $*"
			return 1
		fi
		root=sudo
	fi
	say "apt-get install $*"
	$root build/apt-install.sh "$@"
}

# conda_forge brings package $1 (NAME=VERSION[,EXTRA...]) into .tools/NAME-VERSION, where micromamba is
# and conda-forge has it for this processor. Tests that need it are skipped without it.
conda_forge() {
	# shellcheck disable=SC2046 # one word per package
	set -- $(echo "$1" | tr , ' ')
	folder=.tools/${1%=*}-${1#*=}
	[ ! -f "$folder/complete" ] || return 0
	if ! command -v micromamba >/dev/null; then
		say "the tests of ${1%=*} will be skipped: it is installed from conda-forge, which requires micromamba (https://mamba.readthedocs.io)"
		return 0
	fi
	say "micromamba create $* from conda-forge into .tools (once)"
	rm -rf "$folder"
	case $1 in windows-*) set -- "${1#windows-}" --platform win-64 --no-pyc ;; esac
	if micromamba create --yes --quiet --override-channels --channel conda-forge --prefix "$PWD/$folder" "$@" >/dev/null; then
		touch "$folder/complete"
	else
		say "the tests of ${1%=*} will be skipped: micromamba could not install $1"
	fi
}

# find_missing sets $missing to those of the packages in "$@" that do not work.
find_missing() {
	missing=
	for package; do
		case $package in
		go | *=*) ;;
		*) works "$package" || missing="$missing $package" ;;
		esac
	done
}

for package; do
	case $package in
	go) check_go ;;
	*=*) [ $mode = check ] || conda_forge "$package" ;;
	esac
done

find_missing "$@"
debian=
for package in $missing; do
	case $package in
	nodejs | npm) ;;
	gcc) debian="$debian gcc libc6-dev" ;;                          # gcc only recommends the headers
	chromium) debian="$debian chromium chromium-headless-shell" ;; # faster, but not on every system
	*) debian="$debian $package" ;;
	esac
done
if [ -n "$debian" ] && [ $mode != check ]; then
	# shellcheck disable=SC2086 # one word per package
	install_missing $debian || true
	find_missing "$@"
fi
[ -n "$missing" ] || exit 0

missing=$(echo "$missing" | sed "s,nodejs,nodejs ($node_version or newer; download it from https://nodejs.org/),")
case $mode in
check) echo "not installed:$missing" && exit 1 ;;
optional) say "not installed, so their tests will be skipped:$missing" ;;
*) die "not installed:$missing" ;;
esac
