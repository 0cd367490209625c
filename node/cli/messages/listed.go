package messages

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/internal/listing"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/odb"
)

// requireListed is [listing.Listed.Require] for messages, which may be on a node that has not responded.
func requireListed(listed listing.Listed, remains bool, coverage api.Coverage) error {
	conflict := listed.Require(remains)
	if conflict != nil && len(coverage.Missing) > 0 {
		nodes := screen.Clean(strings.Join(coverage.Missing, ", "))
		return command.Failf(command.ExitFailed, "no listed message was found, and there is no response from %s", nodes).Trying("signalbox status")
	}
	return conflict
}

// stillUnresolved omits the messages that have been resent or discarded, if the command has --listed.
func stillUnresolved(ctx context.Context, c *client.Client, listed listing.Listed, given []string) ([]string, error) {
	if !listed.Given() {
		return given, nil
	}
	var remaining []string
	for ids := range slices.Chunk(given, together) {
		preview, err := c.Call(ctx, messageapi.ResendMessages, wire.WithBody(messageapi.Resend{IDs: ids, Key: odb.NewID(), DryRun: true}))
		if err != nil {
			return nil, fmt.Errorf("check messages: %w", err)
		}
		for _, r := range preview.Items {
			if !r.Resolved {
				remaining = append(remaining, r.ID)
			}
		}
	}
	return remaining, listed.Require(len(remaining) > 0)
}
