package consumer

import (
	"context"
	"fmt"
	"hash/crc32"
	"io"
	"sync"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/platform/resumable"
	"signalbox.internal/node/service"
)

// resumableFile describes a delivery's file to a service that stores its progress. It returns nil for other messages.
func (cr *channelRunner) resumableFile(d *connector.Delivery) *resumable.File {
	if d.Stream == nil {
		return nil
	}
	f := &resumable.File{Session: &sync.Map{}}
	if s := cr.session.Load(); s != nil {
		f.Session = &s.serviceState
	}
	var sum string // only one attempt runs at a time
	f.Checksum = func(ctx context.Context) string {
		if sum == "" && !d.Stream.Remote {
			sum = checksumOf(ctx, d.Stream)
		}
		return sum
	}
	return f
}

// checksumOf returns "" if the content cannot be read, which the service then reports. Two CRCs give 64 bits at
// several gigabytes per second. The ledger stores the result, so its format must not change.
func checksumOf(ctx context.Context, stream *connector.Stream) string {
	content, err := stream.Open(ctx)
	if err != nil {
		return ""
	}
	defer content.Close() //nolint:errcheck // only read
	first, second := crc32.NewIEEE(), crc32.New(crc32.MakeTable(crc32.Castagnoli))
	size, err := service.Copy(ctx, io.MultiWriter(first, second), io.NewSectionReader(content, 0, stream.Size))
	if err != nil {
		return ""
	}
	return fmt.Sprintf("%d/%08x%08x", size, first.Sum32(), second.Sum32())
}
