package sqldb

import (
	"context"
	"fmt"
)

// queues compares the counters of queues and dead letters with their rows.
func (c *checker) queues(ctx context.Context) {
	var wrong int64
	err := c.db.look(ctx, "check queues", c.db.where, func(t *tx) error { return t.one(wrongCounters, nil, &wrong) })
	if err == nil && wrong > 0 {
		err = fmt.Errorf("the counters of %d queues or channels do not match their messages or dead letters", wrong)
	}
	c.note("queues", err, "all counters match their messages and dead letters", "the tables were modified outside Signalbox; restore a backup")
}
