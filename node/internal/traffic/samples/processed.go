package samples

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"io"
	"slices"
	"sync/atomic"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/file"
	"signalbox.internal/node/service"
	"signalbox.internal/node/trace"
	"signalbox.internal/node/wire/rehearsalapi"
	"signalbox.internal/odb"
)

// Limits of the processed files of one channel.
const (
	defaultFiles  = 20 // unless messages.samples is set
	maxFileBytes  = 16 << 20
	maxTotalBytes = 128 << 20
)

// processedFile is a file in a channel's done folder.
type processedFile struct {
	file.Info
	cid    string                            // of all its replays
	digest atomic.Pointer[[sha256.Size]byte] // of the content that the first replay read
}

// listProcessed lists the newest processed files, if this node is the one that rehearses them.
func (s *Source) listProcessed(ctx context.Context, l *listing, shared bool) (list []Sample, err error) {
	spec := l.channel.S
	pinned := spec.Nodes != "all" && spec.Nodes != "one"
	if pinned && spec.Nodes != s.cfg.Node {
		return nil, nil
	}
	system, release, err := s.cfg.Files(spec.Connection)
	if err != nil {
		return nil, err
	}
	defer release()
	if !pinned {
		if chosen, err := s.isChosenFor(ctx, system, shared); err != nil || !chosen {
			return nil, err
		}
	}
	files, err := file.Processed(ctx, system, spec, cmp.Or(spec.Messages.Samples, defaultFiles))
	total := int64(0)
	for _, f := range files {
		sample := Sample{ID: f.Name, Time: f.Modified, list: l, processed: &processedFile{Info: f, cid: trace.NewCID()}}
		if f.Size > maxFileBytes {
			sample.Reason = rehearsalapi.ReasonTooLarge
		} else if total += f.Size; total > maxTotalBytes {
			break
		}
		list = append(list, sample)
	}
	return list, err
}

// isChosenFor reports whether this node rehearses the files of a folder. A folder that is not on a server can be
// local or mounted on several nodes, so the first running node that has consumed from it is chosen.
func (s *Source) isChosenFor(ctx context.Context, system file.System, shared bool) (bool, error) {
	if _, remote := system.(file.Remote); remote {
		return shared, nil
	}
	nodes, err := file.Consumers(ctx, system)
	first := slices.IndexFunc(nodes, func(name string) bool { return name == s.cfg.Node || s.cfg.NodeUp(name) })
	if first < 0 {
		return shared, err
	}
	return nodes[first] == s.cfg.Node, err
}

// redeliverProcessed reads a processed file, and returns the delivery that a channel with spec would create.
func (s *Source) redeliverProcessed(ctx context.Context, sample Sample, spec *odb.ChannelSpec) (*connector.Delivery, error) {
	f, current := sample.processed, sample.list.channel
	body, err := s.read(ctx, current.S.Connection, f.Path)
	if err != nil {
		return nil, err
	}
	digest := sha256.Sum256(body)
	f.digest.CompareAndSwap(nil, &digest)
	switch {
	case len(body) > maxFileBytes:
		return nil, &Error{Reason: rehearsalapi.ReasonTooLarge}
	case *f.digest.Load() != digest:
		return nil, &Error{Reason: rehearsalapi.ReasonUnreadable, Detail: "the file was changed during the rehearsal"}
	case s.cfg.Messages.HidesBody(current.ID, body):
		return nil, &Error{Reason: rehearsalapi.ReasonRedacted}
	}
	return file.Redelivery(ctx, spec, f.Info, body)
}

// read returns the content of a file, or its beginning if it exceeds maxFileBytes.
func (s *Source) read(ctx context.Context, connection, path string) ([]byte, error) {
	system, release, err := s.cfg.Files(connection)
	if err != nil {
		return nil, err
	}
	defer release()
	f, err := system.Open(ctx, path)
	if err != nil {
		return nil, err
	}
	defer f.Close() //nolint:errcheck // only read
	var body bytes.Buffer
	_, err = service.Copy(ctx, &body, io.NewSectionReader(f, 0, maxFileBytes+1))
	return body.Bytes(), err
}
