package clusterview

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"signalbox.internal/lb"
	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/telemetry/accesslog"
	"signalbox.internal/node/wire/nodeapi"
)

// mostRecords is how many requests are told at a time.
const mostRecords = 1000

// Running lists the requests that have not ended, the oldest first; with a correlation id
// only those that have it.
func (c *Cluster) Running(ctx context.Context, cid string) nodeapi.RequestRecords {
	return c.records(ctx, "/running", cid, c.ownRunning, func(a, b api.RequestRecord) int { return a.Began.Compare(b.Began) })
}

// Failed lists the last requests that went wrong, the newest first; with a correlation id
// only those that have it.
func (c *Cluster) Failed(ctx context.Context, cid string) nodeapi.RequestRecords {
	return c.records(ctx, "/failed", cid, c.ownFailed, func(a, b api.RequestRecord) int { return b.Began.Compare(a.Began) })
}

func (c *Cluster) records(ctx context.Context, path, cid string, own func(context.Context) []api.RequestRecord, order func(a, b api.RequestRecord) int) nodeapi.RequestRecords {
	all, coverage := gather(ctx, c.cfg.Nodes, path, own)
	items := slices.Concat(all...)
	if cid != "" {
		items = slices.DeleteFunc(items, func(p api.RequestRecord) bool { return p.CID != cid })
	}
	slices.SortStableFunc(items, order)
	return nodeapi.RequestRecords{Items: append([]api.RequestRecord{}, items[:min(len(items), mostRecords)]...), Count: len(items), Coverage: coverage}
}

func (c *Cluster) ownRunning(context.Context) []api.RequestRecord {
	return c.told(c.cfg.Balancer.Running())
}

func (c *Cluster) ownFailed(context.Context) []api.RequestRecord {
	return c.told(c.cfg.Requests.RecentProblems())
}

// told returns records of this node as the others get them.
func (c *Cluster) told(all []lb.Record) []api.RequestRecord {
	out := make([]api.RequestRecord, 0, len(all))
	for _, r := range all {
		backend := r.Backend
		if r.Local {
			backend = c.cfg.Self.Name
		}
		out = append(out, api.RequestRecord{
			Node: c.cfg.Self.Name, Backend: backend, Began: r.Began, Client: r.Client, Method: r.Method,
			Host: r.Host, Path: r.Path, Proto: r.Proto, CID: r.CID, Status: r.Status, End: r.End, Why: why(&r),
			BytesIn: r.In, BytesOut: r.Out, Retries: r.Retries, QueueMS: milliseconds(r.Queue), ConnectMS: milliseconds(r.Connect),
			FirstByteMS: milliseconds(r.FirstByte), TotalMS: milliseconds(r.Total),
		})
	}
	return out
}

// why says in a sentence or two what went wrong with a request.
func why(r *lb.Record) string {
	var said []string
	for _, f := range r.Failed {
		said = append(said, f.Node+" failed: "+f.Error)
	}
	switch meaning := lb.Meaning(r.End); {
	case meaning != "":
		said = append(said, meaning)
	case r.Status >= 500:
		said = append(said, fmt.Sprintf("the channel's service responded with status %d", r.Status))
	case r.FirstByte >= accesslog.SlowThreshold:
		said = append(said, fmt.Sprintf("the response started after %s", r.FirstByte.Round(time.Millisecond)))
	}
	return strings.Join(said, "; ")
}
