// Package socket has TCP connections whose short reads and writes cost less.
//
// Package net tells Go's scheduler of each call of the system, in case it takes long. A
// socket is never waited for in a call, so that is for nothing; and while the scheduler
// watches calls, it wakes 50,000 times a second. For a request that a node hands on, both
// are an eighth of the processor time.
package socket

import "net"

// Quick returns nc with quicker calls, if it is a TCP connection and the system is Linux.
// Otherwise, and under the race detector, which has to see what package net does, it
// returns nc.
func Quick(nc net.Conn) net.Conn {
	if watched {
		return nc
	}
	return quick(nc)
}
