package floating

import (
	"net"
	"time"
)

// neighbours are the other devices in the network of an interface: they have to know which of
// them has the address. It speaks ARP for IPv4 and neighbour discovery for IPv6.
type neighbours interface {
	// tell has all learn that this box has the address now.
	tell() error
	// ask asks who has the address; the answer comes by hear.
	ask() error
	// hear listens until then, or until it hears another device that has the address: its
	// hardware address. Wanted says that some device looked for the address.
	hear(until time.Time) (owner net.HardwareAddr, wanted bool)
	close()
}
