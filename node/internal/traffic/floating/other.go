//go:build !linux

package floating

import (
	"errors"
	"net/netip"
	"time"
)

var errSystem = errors.New("floating addresses are supported only on Linux")

// callers are none elsewhere.
type callers struct{}

func (callers) came() bool { return false }
func (callers) close()     {}

func (card) received() uint64                { return 0 }
func (card) callers() (callers, error)       { return callers{}, errSystem }
func (card) neighbours() (neighbours, error) { return nil, errSystem }
func (card) keep(time.Duration) error        { return errSystem }
func (card) drop() error                     { return errSystem }
func (card) allowed() error                  { return errSystem }
func isDenied(error) bool                    { return false }
func isFixed(netip.Addr) bool                { return false }
