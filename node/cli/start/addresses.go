package start

import (
	"fmt"
	"net"
	"strconv"

	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/config"
)

// portStep lies between the ports of one node and the next.
const portStep = 10

// discoveryPort is the UDP port of package discovery. It follows the default gossip port, and is free until a
// search for hosts starts.
const discoveryPort = "7947"

// addresses chooses the addresses of nodes of one box, none twice.
type addresses struct{ taken map[string]bool }

// newAddresses knows those that the nodes of the box have in their settings.
func newAddresses(b command.Box) *addresses {
	s := &addresses{taken: map[string]bool{discoveryPort: true}}
	for _, dir := range b.Folders {
		if cfg, _, err := config.Load(dir, nil, nil); err == nil {
			for _, a := range []string{cfg.Traffic, cfg.Control, cfg.Gossip} {
				s.take(a)
			}
		}
	}
	return s
}

func (s *addresses) take(address string) {
	if _, port, err := net.SplitHostPort(address); err == nil {
		s.taken[port] = true
	}
}

// firstOfAny is where the search for any port begins: below those that systems
// give to outgoing connections.
const (
	firstOfAny = 20000
	spread     = 10000
)

// next returns an address for the n-th node (from 1) when the first has address:
// on the same host, portStep further for each node, or the next port that is free.
// For port 0 it is any free one; any tells apart who asks at the same time.
func (s *addresses) next(address string, n, anyPort int) (string, error) {
	host, text, err := net.SplitHostPort(address)
	if err != nil {
		return "", fmt.Errorf("choose a port near %s: %w", address, err)
	}
	port, err := strconv.Atoi(text)
	if err != nil {
		return "", fmt.Errorf("choose a port near %s: %w", address, err)
	}
	if port == 0 {
		port = firstOfAny + anyPort%spread
	} else {
		port += (n - 1) * portStep
	}
	for last := min(port+500, 65535); port <= last; port++ {
		if text := strconv.Itoa(port); !s.taken[text] && isFree(host, text) {
			s.taken[text] = true
			return net.JoinHostPort(host, text), nil
		}
	}
	return "", fmt.Errorf("no free port found near %s", address)
}

// isFree reports whether a port can be listened on now, by TCP and by UDP.
func isFree(host, port string) bool {
	tcp, err := net.Listen("tcp", net.JoinHostPort(host, port)) //nolint:noctx // binds at once
	if err != nil {
		return false
	}
	udp, err := net.ListenPacket("udp", net.JoinHostPort(host, port)) //nolint:noctx // binds at once
	if err == nil {
		_ = udp.Close()
	}
	return tcp.Close() == nil && err == nil
}
