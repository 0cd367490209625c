package floating

import (
	"encoding/binary"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"time"

	"golang.org/x/net/icmp"
	"golang.org/x/net/ipv6"
	"golang.org/x/sys/unix"
)

// openNeighborConn opens an ARP connection for an IPv4 address, or a neighbor discovery connection
// for an IPv6 address.
func (n nic) openNeighborConn() (neighborConn, error) {
	if n.address.Addr().Is4() {
		return newARP(n)
	}
	return newNDP(n)
}

// arp implements neighborConn with ARP (RFC 826).
type arp struct {
	nic
	socket int
}

// newARP opens a packet socket for ARP on the interface.
func newARP(ifc nic) (*arp, error) {
	if len(ifc.HardwareAddr) != 6 {
		return nil, fmt.Errorf("the interface %s has no hardware address, so a floating address on it would be unreachable", ifc.Name)
	}
	protocol := int(binary.BigEndian.Uint16(binary.NativeEndian.AppendUint16(nil, unix.ETH_P_ARP)))
	s, err := unix.Socket(unix.AF_PACKET, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, protocol)
	if err != nil {
		return nil, fmt.Errorf("open a socket for ARP: %w", err)
	}
	if err := unix.Bind(s, &unix.SockaddrLinklayer{Protocol: uint16(protocol), Ifindex: ifc.Index}); err != nil {
		return nil, errors.Join(fmt.Errorf("listen for ARP on %s: %w", ifc.Name, err), unix.Close(s))
	}
	return &arp{ifc, s}, nil
}

func (a *arp) close() { _ = unix.Close(a.socket) }

const arpRequest, arpReply = 1, 2

// send broadcasts an ARP packet whose target IP address is the floating address.
func (a *arp) send(operation uint16, senderIP netip.Addr, targetMAC net.HardwareAddr) error {
	body := []byte{0, 1, 8, 0, 6, 4} // Ethernet, IPv4, and their address lengths
	body = binary.BigEndian.AppendUint16(body, operation)
	body = append(append(body, a.HardwareAddr...), senderIP.AsSlice()...)
	body = append(append(body, targetMAC...), a.address.Addr().AsSlice()...)
	all := unix.SockaddrLinklayer{Protocol: binary.BigEndian.Uint16(binary.NativeEndian.AppendUint16(nil, unix.ETH_P_ARP)), Ifindex: a.Index, Halen: 6}
	copy(all.Addr[:], broadcastMAC)
	if err := unix.Sendto(a.socket, body, 0, &all); err != nil {
		return fmt.Errorf("send ARP on %s: %w", a.Name, err)
	}
	return nil
}

var broadcastMAC = net.HardwareAddr{0xff, 0xff, 0xff, 0xff, 0xff, 0xff}

// announce sends a gratuitous ARP request and a gratuitous ARP reply, because some devices honor
// only one of the two.
func (a *arp) announce() error {
	return errors.Join(a.send(arpRequest, a.address.Addr(), make([]byte, 6)), a.send(arpReply, a.address.Addr(), a.HardwareAddr))
}

// probe sends an RFC 5227 probe. It has no sender address, so it updates no ARP cache.
func (a *arp) probe() error { return a.send(arpRequest, netip.IPv4Unspecified(), make([]byte, 6)) }

// listen implements neighborConn.
func (a *arp) listen(deadline time.Time) (owner net.HardwareAddr, requested bool) {
	packet, address := make([]byte, 128), string(a.address.Addr().AsSlice())
	for wait := time.Until(deadline); wait > 0; wait = time.Until(deadline) {
		limit := unix.NsecToTimeval(max(wait, time.Millisecond).Nanoseconds())
		if unix.SetsockoptTimeval(a.socket, unix.SOL_SOCKET, unix.SO_RCVTIMEO, &limit) != nil {
			return nil, requested
		}
		n, _, err := unix.Recvfrom(a.socket, packet, 0)
		if errors.Is(err, unix.EINTR) {
			continue
		}
		if err != nil {
			return nil, requested
		}
		if n < 28 || string(packet[8:14]) == string(a.HardwareAddr) {
			continue
		}
		sender, target := string(packet[14:18]), string(packet[24:28])
		if sender == address {
			return net.HardwareAddr(packet[8:14]), requested
		}
		isProbe := sender == "\x00\x00\x00\x00" // from another node, not from a client
		requested = requested || packet[7] == arpRequest && target == address && !isProbe
	}
	return nil, requested
}

// ndp implements neighborConn with IPv6 neighbor discovery (RFC 4861).
type ndp struct {
	nic
	conn *icmp.PacketConn
}

// newNDP opens an ICMPv6 socket for neighbor discovery on the interface.
func newNDP(ifc nic) (*ndp, error) {
	own, err := linkLocal(ifc.Interface)
	if err != nil {
		return nil, err
	}
	conn, err := icmp.ListenPacket("ip6:ipv6-icmp", own.String())
	if err != nil {
		return nil, fmt.Errorf("open a socket for neighbour discovery on %s: %w", ifc.Name, err)
	}
	var filter ipv6.ICMPFilter
	filter.SetAll(true)
	filter.Accept(ipv6.ICMPTypeNeighborAdvertisement)
	filter.Accept(ipv6.ICMPTypeNeighborSolicitation)
	d, p := &ndp{ifc, conn}, conn.IPv6PacketConn()
	err = errors.Join(p.SetICMPFilter(&filter), p.SetMulticastHopLimit(255), p.SetMulticastInterface(ifc.Interface), p.SetMulticastLoopback(false),
		p.JoinGroup(ifc.Interface, &net.IPAddr{IP: net.IPv6linklocalallnodes}), p.JoinGroup(ifc.Interface, &net.IPAddr{IP: d.solicitedNodeGroup()}))
	if err != nil {
		return nil, errors.Join(fmt.Errorf("set up neighbour discovery on %s: %w", ifc.Name, err), conn.Close())
	}
	return d, nil
}

// linkLocal returns the link-local IPv6 address of an interface.
func linkLocal(i *net.Interface) (netip.Addr, error) {
	all, err := i.Addrs()
	if err != nil {
		return netip.Addr{}, fmt.Errorf("list the addresses of %s: %w", i.Name, err)
	}
	for _, a := range all {
		if n, ok := a.(*net.IPNet); ok && n.IP.To4() == nil && n.IP.IsLinkLocalUnicast() {
			ip, _ := netip.AddrFromSlice(n.IP)
			return ip.WithZone(i.Name), nil
		}
	}
	return netip.Addr{}, fmt.Errorf("the interface %s has no link-local address; check that IPv6 is enabled on it", i.Name)
}

func (nd *ndp) close() { _ = nd.conn.Close() }

// send sends a neighbor discovery message: flags, the target address, and an option with the
// interface's hardware address.
func (nd *ndp) send(kind ipv6.ICMPType, flags, optionType byte, to net.IP) error {
	body := append([]byte{flags, 0, 0, 0}, nd.address.Addr().AsSlice()...)
	body = append(append(body, optionType, 1), nd.HardwareAddr...)
	m := icmp.Message{Type: kind, Body: &icmp.RawBody{Data: body}}
	packet, err := m.Marshal(nil) // the kernel adds the checksum
	if err == nil {
		_, err = nd.conn.WriteTo(packet, &net.IPAddr{IP: to, Zone: nd.Name})
	}
	if err != nil {
		return fmt.Errorf("send neighbour discovery on %s: %w", nd.Name, err)
	}
	return nil
}

// announce implements neighborConn.
func (nd *ndp) announce() error {
	const override, target = 0x20, 2
	return nd.send(ipv6.ICMPTypeNeighborAdvertisement, override, target, net.IPv6linklocalallnodes)
}

// probe implements neighborConn.
func (nd *ndp) probe() error {
	const source = 1
	return nd.send(ipv6.ICMPTypeNeighborSolicitation, 0, source, nd.solicitedNodeGroup())
}

// listen implements neighborConn.
func (nd *ndp) listen(deadline time.Time) (owner net.HardwareAddr, requested bool) {
	packet, address := make([]byte, 256), string(nd.address.Addr().AsSlice())
	if nd.conn.SetReadDeadline(deadline) != nil {
		return nil, false
	}
	for {
		n, from, err := nd.conn.ReadFrom(packet)
		if err != nil {
			return nil, requested
		}
		if n < 24 || string(packet[8:24]) != address {
			continue
		}
		if packet[0] == byte(ipv6.ICMPTypeNeighborSolicitation) {
			ip, ok := from.(*net.IPAddr)
			requested = requested || ok && ip.IP.IsGlobalUnicast() // other nodes probe from their link-local address
			continue
		}
		if n < 32 || packet[24] != 2 {
			return net.HardwareAddr{}, requested // the advertisement has no hardware address
		}
		if string(packet[26:32]) != string(nd.HardwareAddr) {
			return net.HardwareAddr(packet[26:32]), requested
		}
	}
}

// solicitedNodeGroup returns the solicited-node multicast address of the floating address.
func (nd *ndp) solicitedNodeGroup() net.IP {
	address := nd.address.Addr().As16()
	return net.IP{0xff, 2, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0xff, address[13], address[14], address[15]}
}
