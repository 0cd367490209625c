// Package relay tests tunnels on complete nodes, against OpenSSH.
package relay
