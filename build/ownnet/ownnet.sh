#!/bin/sh
# Runs a command in a network namespace of its own: with loopback, and with 192.0.2.1 on
# a network that leads nowhere. What it announces there, nobody else hears.
#
#   build/ownnet/ownnet.sh COMMAND [ARGUMENT…]
#
# It needs util-linux and iproute2, and root or the right to make user namespaces.
set -eu
# ip, bridge and iptables are often outside the PATH of an ordinary user.
export PATH="$PATH:/usr/local/sbin:/usr/sbin:/sbin"
rights=
[ "$(id -u)" = 0 ] || rights=--map-root-user
exec unshare --net $rights -- sh -ec '
	ip link set lo up
	ip link add net0 type veth peer name net1
	ip addr add 192.0.2.1/24 brd + dev net0
	ip link set net0 up
	ip link set net1 up
	exec "$@"' ownnet "$@"
