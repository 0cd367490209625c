// Package earlierwork warns that a restart or an upgrade cannot wait for the work of an earlier release.
package earlierwork

import (
	"context"
	"strings"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
)

// Check names the nodes that do not report their running work, unless the user has chosen to interrupt it.
// supported is false if the responding node is one of them. It would reject the request fields about work.
func Check(ctx context.Context, a *command.App, c *client.Client, interrupt bool) (supported bool, err error) {
	nodes, err := c.Nodes(ctx)
	if err != nil {
		return false, err
	}
	var earlier []string
	supported = true
	for _, n := range nodes {
		if n.Work == nil && !n.Started.IsZero() {
			earlier = append(earlier, screen.Clean(n.Name))
			supported = supported && !n.Local
		}
	}
	if len(earlier) > 0 && !interrupt {
		a.Note("The running work of %s is unknown, because an earlier release does not report it. Work that outlasts drain_timeout is canceled.", strings.Join(earlier, ", "))
	}
	return supported, nil
}
