package connector

import "context"

// Mounted is a [Receiver] for a path on this host, at which other nodes may or may not have the same folder.
type Mounted interface {
	Mount() Mount
}

// Mount is the content of a folder that shows which nodes share it.
type Mount interface {
	// Announce records in the folder that this node uses it, and returns all nodes that have done so.
	Announce(ctx context.Context) (nodes []string, err error)
	// Consumer returns the text that SetConsumer has stored for a channel, or "".
	Consumer(ctx context.Context, channelID string) (string, error)
	// SetConsumer stores in the folder who consumes a channel.
	SetConsumer(ctx context.Context, channelID, holder string) error
}
