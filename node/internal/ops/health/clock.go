package health

import (
	"signalbox.internal/cluster/clock"
	"signalbox.internal/odb"
)

// Clock is a node's clock as a part that reports a wrong system time as a problem.
type Clock struct {
	*clock.Clock
	Node string
}

// Problems reports a wrong system time.
func (c Clock) Problems() []odb.Problem {
	if why := c.Problem(); why != "" {
		return []odb.Problem{{Kind: "clock", Name: c.Node, Reason: why}}
	}
	return nil
}
