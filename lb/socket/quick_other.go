//go:build !linux

package socket

import "net"

func quick(nc net.Conn) net.Conn { return nc }
