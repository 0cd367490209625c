//go:build !linux

package floating

import (
	"errors"
	"net/netip"
	"time"
)

var errUnsupportedOS = errors.New("floating addresses are supported only on Linux")

// packetProbe is a stub for operating systems other than Linux. It never detects a packet.
type packetProbe struct{}

func (packetProbe) sawPacket() bool { return false }
func (packetProbe) close()          {}

func (nic) rxPackets() uint64                       { return 0 }
func (nic) openPacketProbe() (packetProbe, error)   { return packetProbe{}, errUnsupportedOS }
func (nic) openNeighborConn() (neighborConn, error) { return nil, errUnsupportedOS }
func (nic) addAddress(time.Duration) error          { return errUnsupportedOS }
func (nic) removeAddress() error                    { return errUnsupportedOS }
func (nic) checkPermission() error                  { return errUnsupportedOS }
func isPermissionDenied(error) bool                 { return false }
func isStatic(netip.Addr) bool                      { return false }
