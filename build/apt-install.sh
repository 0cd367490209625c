#!/bin/sh
# Installs Debian packages without starting their services. build/setup.sh runs it as root.
#
# The settings are made here, not by the caller, because sudo clears the environment.
set -eu
export DEBIAN_FRONTEND=noninteractive

# Package scripts ask policy-rc.d before they start a service; 101 forbids it. An
# administrator's own policy is set aside for the installation and then restored.
policy=${DPKG_ROOT:-}/usr/sbin/policy-rc.d
saved=$policy.before-signalbox
mark='# temporary, written by Signalbox build/apt-install.sh'
if [ -e "$policy" ] && ! grep -qxF "$mark" "$policy"; then mv "$policy" "$saved"; fi
trap 'rm -f "$policy"; [ ! -e "$saved" ] || mv "$saved" "$policy"' EXIT
trap 'exit 130' HUP INT TERM
printf '#!/bin/sh\n%s\nexit 101\n' "$mark" >"$policy"
chmod 755 "$policy"

installed() { dpkg-query --show --showformat='${db:Status-Status}' "$1" 2>/dev/null | grep -qx installed; }
available() { apt-get install --simulate --no-install-recommends "$@" >/dev/null 2>&1; }

new=
for package; do
	installed "$package" || new="$new $package"
done

apt-get update -qq || echo "==> apt-get update failed; using the existing package lists"
if ! available "$@"; then
	for package; do
		shift
		if available "$package"; then set -- "$@" "$package"; else echo "==> package $package is not available on this system"; fi
	done
fi
[ $# -eq 0 ] || apt-get install -y -qq --no-install-recommends "$@" >/dev/null

# Tests start their own servers, so those installed just now must not start at boot either.
command -v systemctl >/dev/null || exit 0
for package in $new; do
	case $package in
	postgresql | pgbouncer | redis-server | haproxy | nginx) unit=$package ;;
	mariadb-server) unit=mariadb ;;
	*) continue ;;
	esac
	systemctl disable "$unit.service" >/dev/null 2>&1 || true
done
