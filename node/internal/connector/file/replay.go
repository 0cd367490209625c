package file

import (
	"context"
	"errors"
	"io/fs"
	"strings"
	"time"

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

// ProcessedDay returns the name of the day's folder that has a file from [Processed].
func ProcessedDay(f Info) string {
	day, _, _ := strings.Cut(strings.TrimPrefix(f.Path, doneFolder+"/"), "/")
	return day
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

// FailedAfter returns the name of a failed or discarded file that was modified after a time, or "". It looks at no more
// than limit discarded ones.
func FailedAfter(ctx context.Context, s System, spec *odb.ChannelSpec, after time.Time, limit int) (string, error) {
	failed, err := s.List(ctx, failedFolder)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return "", err
	}
	discarded, err := listArchive(ctx, s, spec, discardedFolder, limit)
	for _, f := range append(withRecords(failed), discarded...) {
		if f.Modified.After(after) {
			return f.Name, nil
		}
	}
	return "", err
}
