package floating

import (
	"encoding/binary"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// keep puts the address on the interface, or renews it there: after so many whole seconds the
// kernel takes it off by itself.
func (c card) keep(life time.Duration) error {
	seconds := binary.NativeEndian.AppendUint32(nil, 0) // it is never chosen for the box's own connections
	seconds = binary.NativeEndian.AppendUint32(seconds, uint32(life/time.Second))
	seconds = append(seconds, make([]byte, unix.SizeofIfaCacheinfo-len(seconds))...)
	err := c.ask(unix.RTM_NEWADDR, unix.NLM_F_CREATE|unix.NLM_F_REPLACE, attribute(unix.IFA_CACHEINFO, seconds))
	if err != nil {
		return fmt.Errorf("add %s to %s: %w", c.address.Addr(), c.Name, err)
	}
	return nil
}

// drop takes the address off. One that is not there is no error.
func (c card) drop() error {
	err := c.ask(unix.RTM_DELADDR, 0)
	if err != nil && !errors.Is(err, unix.EADDRNOTAVAIL) {
		return fmt.Errorf("remove %s from %s: %w", c.address.Addr(), c.Name, err)
	}
	return nil
}

// ask has the kernel do something with the address, and returns what it says.
func (c card) ask(what, flags uint16, more ...[]byte) error {
	ip, family := c.address.Addr().AsSlice(), byte(unix.AF_INET)
	if c.address.Addr().Is6() {
		family = unix.AF_INET6
	}
	// Nobody else has the address: that was found out, and the kernel would take a second for it.
	body := []byte{family, byte(c.address.Bits()), unix.IFA_F_NODAD, unix.RT_SCOPE_UNIVERSE}
	body = binary.NativeEndian.AppendUint32(body, uint32(c.Index)) //nolint:gosec // the kernel's own number
	body = append(body, attribute(unix.IFA_LOCAL, ip)...)
	body = append(body, attribute(unix.IFA_ADDRESS, ip)...)
	for _, m := range more {
		body = append(body, m...)
	}
	message := binary.NativeEndian.AppendUint32(nil, uint32(unix.NLMSG_HDRLEN+len(body))) //nolint:gosec // less than 100
	message = binary.NativeEndian.AppendUint16(message, what)
	message = binary.NativeEndian.AppendUint16(message, flags|unix.NLM_F_REQUEST|unix.NLM_F_ACK)
	message = append(message, make([]byte, 8)...) // the only message of its socket needs no number
	return exchange(append(message, body...))
}

// attribute is a value as netlink wants it.
func attribute(kind uint16, value []byte) []byte {
	out := binary.NativeEndian.AppendUint16(nil, uint16(unix.SizeofRtAttr+len(value))) //nolint:gosec // less than 100
	out = binary.NativeEndian.AppendUint16(out, kind)
	return append(out, value...) // all lengths are multiples of 4
}

// exchange sends one message to the kernel and returns the error that it answers.
func exchange(message []byte) error {
	s, err := unix.Socket(unix.AF_NETLINK, unix.SOCK_RAW|unix.SOCK_CLOEXEC, unix.NETLINK_ROUTE)
	if err != nil {
		return fmt.Errorf("open a netlink socket: %w", err)
	}
	defer unix.Close(s) //nolint:errcheck // it has done its work
	if err := unix.Sendto(s, message, 0, &unix.SockaddrNetlink{Family: unix.AF_NETLINK}); err != nil {
		return fmt.Errorf("send netlink request: %w", err)
	}
	buffer := make([]byte, 4096)
	n, _, err := unix.Recvfrom(s, buffer, 0)
	if err != nil {
		return fmt.Errorf("receive netlink response: %w", err)
	}
	answers, err := syscall.ParseNetlinkMessage(buffer[:n])
	if err != nil || len(answers) == 0 || answers[0].Header.Type != unix.NLMSG_ERROR || len(answers[0].Data) < 4 {
		return fmt.Errorf("invalid netlink response: %w", errors.Join(err, unix.EBADMSG))
	}
	if code := int32(binary.NativeEndian.Uint32(answers[0].Data)); code != 0 { //nolint:gosec // a negative number of an error, or 0
		return unix.Errno(-code)
	}
	return nil
}

// isDenied reports whether this process lacks a right for what it wanted to do.
func isDenied(err error) bool {
	return errors.Is(err, unix.EPERM) || errors.Is(err, unix.EACCES) || errors.Is(err, unix.EAFNOSUPPORT)
}

// allowed fails when this process lacks a right to move the address. It changes nothing.
func (c card) allowed() error {
	none := card{&net.Interface{Name: c.Name}, c.address} // the kernel looks at the right first
	if err := none.ask(unix.RTM_DELADDR, 0); isDenied(err) {
		return err
	}
	n, err := c.neighbours()
	if err == nil {
		n.close()
	}
	return err
}

// isFixed reports whether the box has an address for good, and not by this package.
func isFixed(address netip.Addr) bool {
	table, err := syscall.NetlinkRIB(unix.RTM_GETADDR, unix.AF_UNSPEC)
	if err != nil {
		return false
	}
	all, err := syscall.ParseNetlinkMessage(table)
	if err != nil {
		return false
	}
	for _, m := range all {
		if m.Header.Type != unix.RTM_NEWADDR || len(m.Data) < unix.SizeofIfAddrmsg || m.Data[2]&unix.IFA_F_PERMANENT == 0 {
			continue
		}
		attributes, err := syscall.ParseNetlinkRouteAttr(&m)
		if err != nil {
			continue
		}
		for _, a := range attributes {
			isAddress := a.Attr.Type == unix.IFA_LOCAL || a.Attr.Type == unix.IFA_ADDRESS
			if isAddress && string(a.Value) == string(address.AsSlice()) {
				return true
			}
		}
	}
	return false
}
