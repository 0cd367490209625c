package floating

import (
	"net"
	"time"
)

// neighborConn exchanges ARP (IPv4) or neighbor discovery (IPv6) messages about the address with
// the other devices on the link.
type neighborConn interface {
	// announce advertises that this host now has the address.
	announce() error
	// probe asks which device has the address; listen receives the response.
	probe() error
	// listen waits until the deadline, or until another device claims the address, and returns
	// that device's hardware address. requested reports that a device tried to resolve the address.
	listen(deadline time.Time) (owner net.HardwareAddr, requested bool)
	// close closes the socket.
	close()
}
