// Package earlierwork warns that a restart or an upgrade cannot wait for the work of an earlier release.
package earlierwork

import (
	"context"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
)

// Check names the nodes that do not report their running work, unless the user has chosen to interrupt it.
// supported is false if the responding node is one of them. It would reject the request fields about work.
func Check(ctx context.Context, a *command.App, c *client.Client, interrupt bool) (supported bool, err error) {
	nodes, err := c.Nodes(ctx)
	supported = true
	for _, n := range nodes {
		if n.Work != nil || n.Started.IsZero() {
			continue
		}
		supported = supported && !n.Local
		switch {
		case interrupt:
		case n.Local:
			a.Note("%s runs an earlier release, so running work is unknown. Work that outlasts a node's drain_timeout is canceled.", screen.Clean(n.Name))
		default:
			a.Note("%s runs an earlier release, so its running work is unknown. Work that outlasts its drain_timeout is canceled.", screen.Clean(n.Name))
		}
	}
	return supported, err
}
