package service

// Guard makes check precede each of the call's operations on another system. If it returns an error, the operation is
// not started. Operations that only undo or release something are exempt.
func (c *Call) Guard(check func() error) { c.guard.Store(&check) }

func (c *Call) checkGuard(op string) error {
	check := c.guard.Load()
	if check == nil || withinCluster(op) || op == "sql.rollback" || op == "sql.close" {
		return nil
	}
	return (*check)()
}
