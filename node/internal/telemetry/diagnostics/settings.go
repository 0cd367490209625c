package diagnostics

import (
	"context"

	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/wire/supportapi"
	"signalbox.internal/odb"
)

// settingsPath is the route at which a node reports its settings to other nodes.
const settingsPath = "/settings"

// settings returns this node's effective settings without credentials.
func (p *Process) settings(context.Context) []supportapi.NodeSetting {
	out := make([]supportapi.NodeSetting, len(p.Settings))
	for i, o := range p.Settings {
		out[i] = supportapi.NodeSetting{Key: o.Key, Value: o.Value, Source: o.From, Location: o.Where, Help: o.Help}
	}
	return out
}

// Settings returns the effective settings of the node with the given name or ID.
func (n *Nodes) Settings(ctx context.Context, node string) ([]supportapi.NodeSetting, error) {
	const op = "read settings"
	v, ok := n.Nodes.View(node)
	if !ok {
		return nil, odb.Errorf(odb.NotFound, op, "", "node %s not found", node)
	}
	if v.Local {
		return n.Local.settings(ctx), nil
	}
	ctx, cancel := context.WithTimeout(ctx, 5*peer.Patience)
	defer cancel()
	var out []supportapi.NodeSetting
	if err := n.Nodes.Ask(ctx, v, settingsPath, nil, &out); err != nil {
		return nil, odb.Errorf(odb.Unavailable, op, "", "%s does not respond: %v", v.Name, err)
	}
	return out, nil
}
