#!/bin/sh
# Prints the manual page, with the commands as the program itself tells them:
#
#   build/linux/manpage.sh PROGRAM VERSION DATE
set -eu

program=$1 version=$2 date=$3

cat <<EOF
.TH SIGNALBOX 1 "$date" "Signalbox $version" "Signalbox"
.SH NAME
signalbox \\- integration server and command-line client
.SH SYNOPSIS
.B signalbox
.I COMMAND
.RI [ flags ]
.SH DESCRIPTION
Channels receive messages, services process them, and outgoing connections call other
systems. Nodes that share an operational database form a cluster. Every node serves
requests, the admin API and the web console.
.PP
.B "signalbox help"
lists the commands, and
.B "signalbox help"
.I COMMAND
describes one, with examples.
.PP
Commands locate the cluster with the first of these that is set:
.BR \\-\\-url ,
.BR \\-\\-dir ,
.BR SIGNALBOX_URL ,
.BR SIGNALBOX_DIR ,
or the directory
.IR ./signalbox-data .
.SH COMMANDS
EOF
# "Group:" begins a group of "  command   what it does".
"$program" help | awk '
	/^Global flags:/ { flags = 1; print ".SH OPTIONS" ; print ".nf"; next }
	flags && /^ / { gsub(/\\/, "\\\\"); gsub(/-/, "\\-"); print; next }
	flags { print ".fi"; exit }
	/^[A-Z][a-z ]*:$/ { group = $0; sub(/:$/, "", group); commands = group != "Usage" && group != "Examples"; if (commands) print ".SS " group; next }
	commands && /^  [a-z]/ {
		name = $1; $1 = ""; sub(/^ /, "")
		gsub(/-/, "\\-", name); gsub(/-/, "\\-")
		print ".TP"; print ".B " name; print
	}
'
cat <<'EOF'
.SH EXIT STATUS
0 success, 1 failure, 2 usage error, 3 not found, 4 conflict (such as a concurrent change),
5 permission denied, 6 cluster unreachable. A node exits with 75 to request a restart.
.SH FILES
.TP
.I /var/lib/signalbox
Data directory of the service's node: node.toml, keys and data.
.TP
.I /etc/signalbox/environment
Environment variables that override node.toml, for the service only.
.TP
.I /usr/share/doc/signalbox/INSTALL.txt
How to create or join a cluster, and how to upgrade or uninstall a node.
.SH SEE ALSO
.BR systemctl (1),
.BR journalctl (1)
EOF
