package floating

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"time"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"
)

// addAddress adds the address to the interface or renews it. The kernel removes it after
// lifetime, which is rounded down to whole seconds and must be at least one second.
func (n nic) addAddress(lifetime time.Duration) error {
	a := n.netlinkAddr()
	// The preferred lifetime stays zero, so outgoing connections never use the address.
	a.ValidLft = int(lifetime / time.Second)
	var err error = unix.EINVAL // the library would treat a lifetime of zero as permanent
	if a.ValidLft > 0 {
		err = netlink.AddrReplace(nil, a)
	}
	if err != nil {
		return fmt.Errorf("add %s to %s: %w", n.address.Addr(), n.Name, err)
	}
	return nil
}

// removeAddress removes the address from the interface. It succeeds if the address is already gone.
func (n nic) removeAddress() error {
	err := netlink.AddrDel(nil, n.netlinkAddr())
	if err != nil && !errors.Is(err, unix.EADDRNOTAVAIL) {
		return fmt.Errorf("remove %s from %s: %w", n.address.Addr(), n.Name, err)
	}
	return nil
}

// netlinkAddr returns the floating address in the form that netlink uses to add or remove it.
func (n nic) netlinkAddr() *netlink.Addr {
	ip := n.address.Addr()
	return &netlink.Addr{
		IPNet:     &net.IPNet{IP: ip.AsSlice(), Mask: net.CIDRMask(n.address.Bits(), ip.BitLen())},
		LinkIndex: n.Index,
		Flags:     unix.IFA_F_NODAD, // the node has already probed, and the kernel's probe takes a second
		Broadcast: net.IPv4zero,     // none; the library would otherwise derive one from the prefix
	}
}

// isPermissionDenied reports whether err means that the process lacks a Linux capability or cannot use the
// socket's address family.
func isPermissionDenied(err error) bool {
	return errors.Is(err, unix.EPERM) || errors.Is(err, unix.EACCES) || errors.Is(err, unix.EAFNOSUPPORT)
}

// checkPermission returns an error if the process may not move the address. It changes nothing.
func (n nic) checkPermission() error {
	a := n.netlinkAddr()
	a.LinkIndex = 0 // no such interface, but the kernel checks the capability first
	if err := netlink.AddrDel(nil, a); isPermissionDenied(err) {
		return err
	}
	conn, err := n.openNeighborConn()
	if err == nil {
		conn.close()
	}
	return err
}

// isStatic reports whether the address is statically assigned to this host, or is the
// point-to-point peer of a statically assigned address.
func isStatic(address netip.Addr) bool {
	all, err := netlink.AddrList(nil, netlink.FAMILY_ALL)
	if err != nil && !errors.Is(err, netlink.ErrDumpInterrupted) {
		return false
	}
	matches := func(n *net.IPNet) bool { return n != nil && n.IP.Equal(address.AsSlice()) }
	return slices.ContainsFunc(all, func(a netlink.Addr) bool {
		return a.Flags&unix.IFA_F_PERMANENT != 0 && (matches(a.IPNet) || matches(a.Peer))
	})
}
