package consumer

import (
	"context"
	"errors"
	"fmt"
	"io"

	"signalbox.internal/node/internal/payload"
	"signalbox.internal/node/internal/payload/records"
	"signalbox.internal/node/internal/platform/glob"
	"signalbox.internal/node/service"
)

// errFileChanged reports that a file no longer has the records that its checkpoint covers.
var errFileChanged = errors.New("the records before the checkpoint have changed")

// prefetcher reads the next batch of a file while the service processes the current one.
type prefetcher struct {
	service string
	file    *records.File
	results chan batchResult // closed when the reading goroutine has exited
	peeked  *batchResult
	cancel  context.CancelFunc
	release func()
}

type batchResult struct {
	batch payload.Batch
	err   error
}

// startPrefetcher opens the file, skips to the given position and starts reading batches in the background.
// Skipping parses the earlier records again, which works for every format and compression, and verifies that
// they have not changed.
func (b *batchCalls) startPrefetcher(ctx context.Context, serviceName string, schema []byte, from payload.Position) (*prefetcher, error) {
	stream, rules := b.delivery.Stream, b.channel.S.File
	source := records.Source{Name: stream.Name, MaxSize: int64(rules.MaxSize), Stage: b.stage}
	if rules.Entries != "" {
		pattern, err := glob.Compile(rules.Entries)
		if err != nil {
			return nil, fmt.Errorf("file.entries: %w", err)
		}
		source.Entries = pattern.MatchPath
	}
	content, err := stream.Open(ctx)
	if err != nil {
		return nil, &records.ReadError{Err: err}
	}
	source.Content = io.NewSectionReader(content, 0, stream.Size)
	ctx, cancel := context.WithCancel(ctx)
	p := &prefetcher{service: serviceName, results: make(chan batchResult), cancel: cancel, release: func() { _ = content.Close() }}
	var batches *payload.Batches
	err = recoverParser(func() (err error) {
		if p.file, err = records.Open(ctx, source, b.rules.RecordOptions()); err != nil {
			return err
		}
		batches = b.rules.Batches(p.file, rules.Batch)
		batches.Partial = stream.IsPart
		same, err := batches.Skip(from)
		if _, failed := errors.AsType[*records.ReadError](err); !same && !failed && !errors.Is(err, records.ErrTooLarge) {
			return errFileChanged
		}
		return err
	})
	if err != nil {
		close(p.results)
		p.close()
		return nil, err
	}
	go p.run(batches, schema, b.m.cfg.Services.Validator(serviceName))
	return p, nil
}

// run sends batches to p.results until the first error, including io.EOF and the cancellation of the file's
// context.
func (p *prefetcher) run(batches *payload.Batches, schema []byte, validator *service.Validator) {
	defer close(p.results)
	for r := (batchResult{}); r.err == nil; p.results <- r {
		r.err = recoverParser(func() (err error) {
			r.batch, err = batches.Next(schema, validator)
			return err
		})
	}
}

// recoverParser turns a panic of a parser into an error, so that no file can stop the node.
func recoverParser(parse func() error) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("the parser failed: %v", p)
		}
	}()
	return parse()
}

// peek returns the next batch without consuming it; io.EOF after the last.
func (p *prefetcher) peek() (payload.Batch, error) {
	if p.peeked == nil {
		p.peeked = new(<-p.results)
	}
	return p.peeked.batch, p.peeked.err
}

// advance drops the batch that peek returned, so that the next peek returns the following one. Call it only
// after a successful peek.
func (p *prefetcher) advance() { p.peeked = nil }

func (p *prefetcher) close() {
	p.cancel()
	for range p.results { //nolint:revive // drains the channel
	}
	if p.file != nil {
		p.file.Close()
	}
	p.release()
}

// stage copies a stream to a temporary blob for random access. It returns a reader of the copy and a function
// that releases the copy.
func (cr *channelRunner) stage(from io.Reader) (*io.SectionReader, func(), error) {
	blobs := cr.m.cfg.Invoker.NewBlobs()
	blob, err := blobs.Write("", "", func(to io.Writer) error {
		_, err := io.Copy(to, from)
		return err
	})
	var content *io.SectionReader
	if err == nil {
		content, err = blobs.Open(blob)
	}
	if err != nil {
		blobs.Close()
	}
	return content, blobs.Close, err
}
