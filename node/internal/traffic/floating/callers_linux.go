package floating

import (
	"encoding/binary"
	"fmt"

	"github.com/prometheus/procfs"
	"golang.org/x/sys/unix"
)

// callers are the devices that send packets to the address while this box has not got it: they
// remember that it was here.
type callers struct{ socket int }

// callers begins to listen to them.
func (c card) callers() (callers, error) {
	kind, target := uint16(unix.ETH_P_IP), uint32(16) // where a packet says where it goes
	if c.address.Addr().Is6() {
		kind, target = unix.ETH_P_IPV6, 24
	}
	kind = binary.BigEndian.Uint16(binary.NativeEndian.AppendUint16(nil, kind))
	s, err := unix.Socket(unix.AF_PACKET, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC|unix.SOCK_NONBLOCK, 0)
	if err != nil {
		return callers{}, fmt.Errorf("open a packet socket: %w", err)
	}
	only := packetsTo(c.address.Addr().AsSlice(), target)
	err = unix.SetsockoptSockFprog(s, unix.SOL_SOCKET, unix.SO_ATTACH_FILTER, &unix.SockFprog{Len: uint16(len(only)), Filter: &only[0]}) //nolint:gosec // 10 at most
	if err == nil {
		err = unix.Bind(s, &unix.SockaddrLinklayer{Protocol: kind, Ifindex: c.Index})
	}
	if err != nil {
		_ = unix.Close(s)
		return callers{}, fmt.Errorf("listen for packets on %s: %w", c.Name, err)
	}
	return callers{s}, nil
}

// packetsTo is the kernel's filter for packets that have an address at an offset.
func packetsTo(address []byte, offset uint32) []unix.SockFilter {
	var out []unix.SockFilter
	for i := 0; i < len(address); i += 4 {
		words := (len(address) - i) / 4 // this one and those after it
		out = append(out,
			unix.SockFilter{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS, K: offset + uint32(i)},                                                 //nolint:gosec // 12 at most
			unix.SockFilter{Code: unix.BPF_JMP | unix.BPF_JEQ | unix.BPF_K, Jf: uint8(2*words - 1), K: binary.BigEndian.Uint32(address[i : i+4])}, //nolint:gosec // 7 at most
		)
	}
	return append(out, unix.SockFilter{Code: unix.BPF_RET | unix.BPF_K, K: 64}, unix.SockFilter{Code: unix.BPF_RET | unix.BPF_K})
}

// came reports whether a packet has come since.
func (c callers) came() bool {
	_, _, err := unix.Recvfrom(c.socket, make([]byte, 64), 0)
	return err == nil
}

func (c callers) close() { _ = unix.Close(c.socket) }

// received counts the packets that the interface has received.
func (c card) received() uint64 {
	all, err := procfs.NewFS(procfs.DefaultMountPoint)
	if err != nil {
		return 0
	}
	devices, err := all.NetDev()
	if err != nil {
		return 0
	}
	return devices[c.Name].RxPackets
}
