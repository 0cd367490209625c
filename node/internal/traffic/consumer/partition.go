package consumer

import "signalbox.internal/node/internal/connector"

// Partition implements [connector.Partitioned]. It returns a separate cursor for the named partition,
// fenced by the same lease.
func (c cursor) Partition(name string) connector.Cursor {
	c.id += "/" + name
	return c
}
