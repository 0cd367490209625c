package file

import (
	"context"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/odb"
)

// ProcessedID returns the message ID that a file from [Processed] had, unless the move has changed its time.
func ProcessedID(spec *odb.ChannelSpec, f Info) string {
	if spec.File.Subfolders > 0 {
		f.Name = flatName(f.Name)
	}
	return messageID(f)
}

// Replay returns a delivery that reads a file from [Processed] where it is. It cannot be settled, and s must stay
// open while it is used.
func Replay(ctx context.Context, s System, spec *odb.ChannelSpec, f Info) (*connector.Delivery, error) {
	p, err := newPoller(s, subscriptionOf(spec))
	if err != nil {
		return nil, err
	}
	c := &claim{Info: f, id: ProcessedID(spec, f)}
	if spec.File.Subfolders > 0 {
		c.Name = flatName(f.Name)
	}
	return p.read(ctx, c)
}
