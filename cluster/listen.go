package cluster

import (
	"context"
	"errors"
	"net"

	"signalbox.internal/odb/syserr"
)

// listenTries is how many free ports are tried until one is free by TCP and UDP.
const listenTries = 10

// Listen binds the gossip port by TCP and, when wanted, by UDP; the latter is nil without.
// Of free ports (port 0) it takes one that is free by both. When the port is taken and
// orFree says so, it takes a free one.
func Listen(ctx context.Context, address string, byUDP, orFree bool) (net.Listener, net.PacketConn, error) {
	for attempt := 1; ; attempt++ {
		tcp, udp, err := listenBoth(ctx, address, byUDP)
		host, port, splitErr := net.SplitHostPort(address)
		taken := syserr.Is(err, syserr.AddressInUse) && splitErr == nil && attempt < listenTries
		switch {
		case !taken:
			return tcp, udp, err
		case port == "0": // taken by UDP alone: try the next
		case orFree:
			address = net.JoinHostPort(host, "0")
		default:
			return nil, nil, err
		}
	}
}

func listenBoth(ctx context.Context, address string, byUDP bool) (net.Listener, net.PacketConn, error) {
	var lc net.ListenConfig
	tcp, err := lc.Listen(ctx, "tcp", address)
	if err != nil || !byUDP {
		return tcp, nil, err
	}
	udp, err := lc.ListenPacket(ctx, "udp", tcp.Addr().String())
	if err != nil {
		return nil, nil, errors.Join(err, tcp.Close())
	}
	return tcp, udp, nil
}
