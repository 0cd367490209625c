package file

import (
	"context"
	"fmt"
	"path"
)

// Mount implements [connector.Mount] for a node's view of a folder.
type Mount struct {
	System System
	Node   string
}

// Announce returns only a failure of the connection. The source explains why it cannot use the work folder.
func (m Mount) Announce(ctx context.Context) ([]string, error) {
	if err := m.System.MakeFolder(ctx, path.Join(workFolder, m.Node)); fatal(ctx, err) {
		return nil, err
	}
	nodes, err := Consumers(ctx, m.System)
	if fatal(ctx, err) {
		return nil, err
	}
	return nodes, nil
}

func consumerPath(channelID string) string { return path.Join(workFolder, "."+channelID+".consumer") }

// Consumer treats a file that cannot be read as absent, because it can be replaced at any time.
func (m Mount) Consumer(ctx context.Context, channelID string) (string, error) {
	const maxHolder = 1 << 10
	holder, err := m.System.Read(ctx, consumerPath(channelID), 0, maxHolder)
	if fatal(ctx, err) {
		return "", err
	}
	return string(holder), nil
}

// SetConsumer replaces the file atomically.
func (m Mount) SetConsumer(ctx context.Context, channelID, holder string) error {
	if _, err := writeWhole(ctx, m.System, consumerPath(channelID), []byte(holder), true); err != nil {
		return fmt.Errorf("write %s: %w", consumerPath(channelID), err)
	}
	return nil
}
