package clusterview

import (
	"context"
	"runtime"

	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/wire/connectionapi"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/node/wire/timeseriesapi"
	"signalbox.internal/odb"
)

// detail is all that a node tells of itself.
type detail struct {
	Hello       hello                      `json:"hello"`
	Connections []connectionapi.Connection `json:"connections"`
	Stats       statusapi.Stats            `json:"stats"`
	Memory      int64                      `json:"memory"`
	Goroutines  int                        `json:"goroutines"`
	Go          string                     `json:"go"`
}

func (c *Cluster) ownDetail(ctx context.Context) detail {
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return detail{
		Hello: c.hello(), Connections: c.ownConnections(), Stats: c.Stats(ctx, false),
		Memory: int64(m.Sys - m.HeapReleased), Goroutines: runtime.NumGoroutine(), Go: runtime.Version(),
	}
}

// Node asks a node, by name or id, what it tells of itself.
func (c *Cluster) Node(ctx context.Context, name string) (nodeapi.NodeDetail, error) {
	v, err := c.find("get node", name)
	if err != nil {
		return nodeapi.NodeDetail{}, err
	}
	var d detail
	r := peer.Reply[hello]{Node: v}
	if v.Local {
		d = c.ownDetail(ctx)
	} else {
		ctx, cancel := context.WithTimeout(ctx, peer.Patience)
		defer cancel()
		r.Err = c.cfg.Nodes.Ask(ctx, v, "/detail", nil, &d)
	}
	r.Answer = d.Hello
	out := nodeapi.NodeDetail{
		Node: c.describe(r), Connections: append([]connectionapi.Connection{}, d.Connections...), Services: append([]timeseriesapi.Figures{}, d.Stats.Services...),
		Channels: append([]timeseriesapi.Figures{}, d.Stats.Channels...), Problems: append([]odb.Problem{}, d.Hello.Problems...),
		MemoryBytes: d.Memory, Goroutines: d.Goroutines, GoVersion: d.Go,
	}
	out.Node.SeenBy = seenBy(c.hellos(ctx), v.ID)
	if r.Err != nil {
		out.Error = r.Err.Error()
	}
	return out, nil
}
