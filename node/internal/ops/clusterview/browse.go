package clusterview

import (
	"cmp"
	"context"
	"time"

	"signalbox.internal/node/api/base"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
)

// revisionWait is how long browsing waits for a node to apply a recent change, such as a new fingerprint.
const revisionWait = 5 * time.Second

type browseQuery struct {
	base.BrowseRequest
	Connection string `json:"connection"`
	Revision   int64  `json:"revision"`
}

// Browse lists children in a connection's address space from the node that q names. An error
// concerns that node; a failure of the remote system is part of the result.
func (c *Cluster) Browse(ctx context.Context, connection string, revision int64, q base.BrowseRequest) (page base.BrowseResult, err error) {
	const op = "browse from node"
	v, err := c.find(op, cmp.Or(q.Node, c.cfg.Self.Name))
	if err != nil {
		return page, err
	}
	query := browseQuery{q, connection, revision}
	if v.Local {
		return c.browseLocally(ctx, query)
	}
	if err := c.cfg.Nodes.Ask(ctx, v, "/browse", query, &page); err != nil {
		return page, odb.Errorf(odb.Unavailable, op, q.Node, "%w", err)
	}
	return page, nil
}

func (c *Cluster) browseLocally(ctx context.Context, q browseQuery) (base.BrowseResult, error) {
	for end := time.Now().Add(revisionWait); c.cfg.Condition().Revision < q.Revision && time.Now().Before(end); {
		if !backoff.Sleep(ctx, 50*time.Millisecond) {
			return base.BrowseResult{}, ctx.Err()
		}
	}
	return c.cfg.Outgoings.Browse(ctx, q.Connection, q.BrowseRequest), nil
}
