package service

import "signalbox.internal/node/library/effect"

// Guard makes check precede each of the call's operations on another system. If it returns an error, the operation is
// not started. Operations that only undo or release something are exempt.
func (c *Call) Guard(check func() error) { c.guard.Store(&check) }

func (c *Call) checkGuard(e effect.Effect) error {
	check := c.guard.Load()
	if check == nil || e.Is(effect.InCluster|effect.Cleanup) {
		return nil
	}
	return (*check)()
}
