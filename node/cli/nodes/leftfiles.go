package nodes

import (
	"context"
	"strings"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/screen"
)

// warnLeftFiles shows the files that a removed node had claimed, which no other node takes.
func (a *app) warnLeftFiles(ctx context.Context, c *client.Client, node string) {
	problems, err := c.Problems(ctx)
	if err != nil {
		a.Warn("cannot check for files that %s left unprocessed: %v; run signalbox status", screen.Clean(node), err)
		return
	}
	shown := map[string]bool{} // every node that watches the folder reports them
	for _, p := range problems {
		if p.Kind == "channel" && !shown[p.Name] && strings.Contains(p.Reason, " work/"+node+"/") {
			shown[p.Name] = true
			a.Warn("channel %s: %s", screen.Clean(p.Name), screen.Clean(p.Reason))
		}
	}
}
