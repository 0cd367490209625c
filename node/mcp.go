package node

import (
	"context"

	"signalbox.internal/node/internal/traffic/mcp"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// toolCalls returns what runs the calls of MCP tools with an invoker.
func (n *Node) toolCalls(invoker *service.Invoker) mcp.Config {
	return mcp.Config{
		Invoker:   invoker,
		Services:  n.registry,
		Outcomes:  n.outcomes,
		Runs:      n.workflows,
		Version:   n.opts.Version,
		Upgrading: func() bool { return n.level.Upgrading() },
	}
}

func (n *Node) toolChecker() mcp.Checker {
	return mcp.Checker{
		Services: n.registry,
		Load:     n.services.Pinned,
	}
}

// checkTools is [mcp.Checker.Check] for the deployer, which is built together with the services.
func (n *Node) checkTools(ctx context.Context, snap *odb.Snapshot, changes []odb.Change) error {
	return n.toolChecker().Check(ctx, snap, changes, nil)
}

func (n *Node) checkToolResult(name string, result []byte) error {
	return mcp.CheckSettledResult(n.registry, name, result)
}
