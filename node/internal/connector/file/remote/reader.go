package remote

import (
	"context"
	"io"
	"io/fs"
	"slices"
	"sync"

	"signalbox.internal/node/internal/connector/file"
)

// Content describes how a remote file is read.
type Content struct {
	Info      file.Info // its size only guides the requests
	BlockSize int64
	// Ahead is how many further blocks are fetched concurrently while reads are sequential.
	Ahead int
	// Fetch fills p from offset, partly only at the end of the file. It returns promptly when ctx
	// is done.
	Fetch func(ctx context.Context, p []byte, offset int64) (int, error)
	// Release frees the remote file. It is called once.
	Release func()
}

// Reader is a [file.Reader] that fetches blocks, so that small reads cause no round trips.
type Reader struct {
	content Content
	start   func(*block)
	cancel  context.CancelFunc
	release func()

	mu     sync.Mutex
	blocks []*block // the least recently requested first
	last   int64    // the block of the previous read
}

type block struct {
	index int64
	data  []byte
	err   error
	done  chan struct{} // closed when data and err are set
}

// NewReader returns a reader that outlives ctx. It holds at most Ahead+2 blocks.
func NewReader(ctx context.Context, c Content) *Reader {
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	return &Reader{content: c, cancel: cancel, release: sync.OnceFunc(c.Release), last: -2, start: func(b *block) {
		defer close(b.done)
		b.err = fs.ErrClosed
		if ctx.Err() == nil {
			b.err = c.fill(ctx, b)
		}
	}}
}

// fill fetches a block, which is short only at the end of the file. It asks for a little more than
// the listed size leaves, so that a small file needs no large buffer.
func (c Content) fill(ctx context.Context, b *block) error {
	const minRequest = 32 << 10
	offset, want := b.index*c.BlockSize, c.BlockSize
	if rest := c.Info.Size - offset; rest >= 0 && rest < want {
		want = min(want, max(rest+1, minRequest))
	}
	for {
		have := len(b.data)
		b.data = slices.Grow(b.data, int(want)-have)
		n, err := c.Fetch(ctx, b.data[have:want], offset+int64(have))
		if err != nil {
			return err
		}
		if b.data = b.data[:have+n]; int64(len(b.data)) < want || want == c.BlockSize {
			return nil
		}
		want = c.BlockSize
	}
}

// Info implements [file.Reader].
func (r *Reader) Info() file.Info { return r.content.Info }

// ReadAt implements [io.ReaderAt]. It reads until the server ends the file.
func (r *Reader) ReadAt(p []byte, offset int64) (n int, err error) {
	if offset < 0 {
		return 0, fs.ErrInvalid
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	size, blockSize := r.content.Info.Size, r.content.BlockSize
	for n < len(p) {
		at := offset + int64(n)
		b := r.request(at / blockSize)
		if b.index == r.last+1 {
			for next := b.index + 1; next <= b.index+int64(r.content.Ahead) && (next*blockSize < size || at > size); next++ {
				r.request(next)
			}
		}
		r.last = b.index
		if <-b.done; b.err != nil {
			r.blocks = nil // the next read fetches again
			return n, b.err
		}
		if at%blockSize >= int64(len(b.data)) {
			return n, io.EOF
		}
		n += copy(p[n:], b.data[at%blockSize:])
	}
	return n, nil
}

// request returns a block, and starts fetching it if necessary.
func (r *Reader) request(index int64) *block {
	if i := slices.IndexFunc(r.blocks, func(b *block) bool { return b.index == index }); i >= 0 {
		b := r.blocks[i]
		r.blocks = append(slices.Delete(r.blocks, i, i+1), b)
		return b
	}
	var spare []byte
	if len(r.blocks) >= r.content.Ahead+2 {
		oldest := r.blocks[0]
		r.blocks = slices.Delete(r.blocks, 0, 1)
		if <-oldest.done; oldest.err == nil { // a failed fetch may still write to its buffer
			spare = oldest.data[:0]
		}
	}
	b := &block{index: index, data: spare, done: make(chan struct{})}
	r.blocks = append(r.blocks, b)
	go r.start(b)
	return b
}

// Close implements [io.Closer]. It interrupts reads in progress.
func (r *Reader) Close() error {
	r.cancel()
	r.mu.Lock()
	r.blocks = nil
	r.mu.Unlock()
	r.release()
	return nil
}

// Read implements [file.System.Read] with the system's Open.
func Read(ctx context.Context, s file.System, name string, offset, length int64) ([]byte, error) {
	f, err := s.Open(ctx, name)
	if err != nil {
		return nil, err
	}
	defer f.Close() //nolint:errcheck // only read
	defer context.AfterFunc(ctx, func() { _ = f.Close() })()
	return io.ReadAll(io.NewSectionReader(f, offset, length))
}
