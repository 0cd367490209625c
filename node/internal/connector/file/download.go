package file

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"net/http"
	"sync"
	"sync/atomic"

	"signalbox.internal/node/service"
)

// maxCopied is the listed size up to which a blob or a stream is downloaded before it is used.
const maxCopied = 64 << 20

// Remote is a [System] on a server. The sizes that it reports can be wrong, and it can remove a
// file that has been downloaded. Its readers end where the content ends, whatever [Info.Size] says.
type Remote interface {
	Downloads() *Downloads
}

// Downloads stores the local copies of a link's files. The zero value is ready for concurrent use.
type Downloads struct {
	Spool *service.Spool // nil means the system's temporary directory
	// Origin names the server, account and folder. A copy is uploaded only to its origin.
	Origin string

	wrongSizes atomic.Bool // a file that was not copied had another size than the server reported

	// interrupted has a channelFile key for each file whose last attempt failed with the
	// connection. It outlives the source, which is closed after such a failure.
	interrupted sync.Map
}

// channelFile identifies a file among those of all channels of a connection.
type channelFile struct{ channel, name string }

// downloadsOf returns nil for a system that is not [Remote].
func downloadsOf(s System) *Downloads {
	if r, ok := s.(Remote); ok {
		return r.Downloads()
	}
	return nil
}

// copies decides whether content of a listed size is copied to the spool or read from the server.
// A copy has at most limit bytes and leaves half of the free spool, unless it is the only way to
// learn the size.
func (d *Downloads) copies(size, limit int64) bool {
	free := int64(service.DefaultSpoolSize)
	if d.Spool != nil {
		free = d.Spool.Limit() - d.Spool.Used()
	}
	return size <= min(limit, free/2) || d.wrongSizes.Load() && size <= free
}

// localCopy is the whole content of a remote file, in memory or on the disk.
type localCopy struct {
	*io.SectionReader
	release func()
}

// Close does nothing, because the copy serves all attempts at a message.
func (*localCopy) Close() error { return nil }

// free releases the copy, which can be nil.
func (c *localCopy) free() {
	if c != nil {
		c.release()
	}
}

// copyOf reads from to its end. Content of more than inMemory bytes goes to the spool.
func (d *Downloads) copyOf(ctx context.Context, from io.Reader, expected, inMemory int64) (*localCopy, error) {
	head := bytes.NewBuffer(make([]byte, 0, min(expected, inMemory)+1))
	n, err := service.Copy(ctx, head, io.LimitReader(from, inMemory+1))
	if err != nil {
		return nil, err
	}
	blobs := service.NewBlobs(d.Spool)
	c := &localCopy{io.NewSectionReader(bytes.NewReader(head.Bytes()), 0, n), blobs.Close}
	if n <= inMemory {
		return c, nil
	}
	blob, err := blobs.Write("", "", func(to io.Writer) error {
		_, err := service.Copy(ctx, to, io.MultiReader(head, from))
		return err
	})
	if err == nil {
		c.SectionReader, err = blobs.Open(blob)
	}
	if err != nil {
		c.free()
		return nil, err
	}
	return c, nil
}

func spoolFull(err error) bool {
	fault, ok := errors.AsType[*service.Error](err)
	return ok && fault.Code == service.CodeSpoolFull
}

// toEnd reads a file from an offset, whatever its listed size.
func toEnd(f io.ReaderAt, offset int64) io.Reader {
	return io.NewSectionReader(f, offset, math.MaxInt64-offset)
}

// sizeChecked is a remote file whose user relies on its listed size. A read that shows another
// size fails, and makes the link copy its files from then on.
type sizeChecked struct {
	Reader
	size      int64
	downloads *Downloads
}

// ReadAt implements [io.ReaderAt].
func (f sizeChecked) ReadAt(p []byte, offset int64) (int, error) {
	n, err := f.Reader.ReadAt(p, offset)
	end := offset + int64(n)
	wrong := errors.Is(err, io.EOF) && end < f.size
	if err == nil && end == f.size {
		more, err := f.Reader.ReadAt(make([]byte, 1), end)
		if wrong = more > 0; !wrong && !errors.Is(err, io.EOF) {
			return 0, err
		}
	}
	if wrong {
		f.downloads.wrongSizes.Store(true)
		return 0, service.Errorf(http.StatusInternalServerError, codeFile,
			"%s does not have the %d bytes that the server reports; try again, which downloads it first if it fits into spool_size", f.Info().Name, f.size)
	}
	return n, err
}

// download gives a claim on a remote file a local copy or a fault. It leaves the claim unchanged if
// the content is not needed, or is too large to be copied. The copy is freed with the claim's name.
func (p *poller) download(ctx context.Context, c *claim) error {
	if !p.wantsCopy(c.Size) {
		return nil
	}
	return p.transfer(ctx, c, p.copyFrom)
}

// transfer passes the content of a remote file to store.
func (p *poller) transfer(ctx context.Context, c *claim, store func(context.Context, *claim, io.Reader) error) error {
	f, err := p.system.Open(ctx, c.Path)
	if err == nil {
		stop := context.AfterFunc(ctx, func() { _ = f.Close() })
		if err = store(ctx, c, toEnd(f, 0)); err != nil {
			err = fmt.Errorf("the download failed: %w", err)
		}
		stop()
		_ = f.Close() // only read; some servers remove the file now
	}
	switch {
	case errors.Is(err, fs.ErrPermission):
		c.fault = noPermission()
	case !spoolFull(err):
		return err
	case !p.streams():
		c.fault = p.tooLarge(fmt.Sprintf("more than %d", p.sizeLimit()))
	}
	return nil
}

// downloadsContent reports whether a file of a listed size is read from a server.
func (p *poller) downloadsContent(size int64) bool {
	if p.downloads == nil || size > p.sizeLimit() {
		return false
	}
	return p.spec.Body != "none" || size == 0 && p.spec.File.Empty == "fail"
}

func (p *poller) wantsCopy(size int64) bool {
	switch {
	case !p.downloadsContent(size):
		return false
	case p.spec.Body == "none" || !p.streams():
		return true
	case Tracked(p.spec): // download-once servers are usually read-only
		return p.downloads.copies(size, math.MaxInt64)
	}
	return p.downloads.copies(size, maxCopied)
}

// copyLimit exceeds max_body, so that a file that cannot be downloaded again can be resent with
// other settings.
func (p *poller) copyLimit() int64 { return max(int64(p.spec.File.MaxSize), p.sizeLimit()) }

func (p *poller) copyFrom(ctx context.Context, c *claim, from io.Reader) error {
	inMemory := p.sizeLimit()
	if p.streams() {
		inMemory = 0
	}
	local, err := p.downloads.copyOf(ctx, io.LimitReader(from, p.copyLimit()+1), c.Size, inMemory)
	if err == nil {
		p.attach(c, local)
	}
	return err
}

// attach gives a claim its content, or a fault if that is too large.
func (p *poller) attach(c *claim, local *localCopy) {
	if local.Size() > p.copyLimit() {
		local.free()
		c.fault = p.tooLarge(fmt.Sprintf("more than %d", p.copyLimit()))
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	c.local, p.copies[c.held] = local, local
}

// freeCopies frees the copies of the deliveries that were not settled.
func (p *poller) freeCopies() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, c := range p.copies {
		c.free()
	}
	clear(p.copies)
}
