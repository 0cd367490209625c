package service

import (
	"crypto/rand"
	"errors"
	"io"
	"net/http"
	"sync"
)

// The error codes of blobs.
const (
	CodeBlobNotFound = "blob_not_found"  // 500: the handle is from another call, or was released
	CodeBlobRead     = "blob_unreadable" // 500: the file behind a blob was truncated, or reading it failed
	CodeGzip         = "invalid_gzip"    // 400: the blob is not valid gzip
	CodeSpoolFull    = "spool_full"      // 507: no space is left for blobs
)

// maxBlobs is how many blobs one root call may hold at a time. Each can use a file descriptor.
const maxBlobs = 10_000

// blobPrefix starts every blob ID, so that a handle can be recognized in any JSON.
const blobPrefix = "sbxblob_"

// Blob is a handle to bytes that the node holds until the root call ends. It is valid in
// nested and parallel calls. Only the ID identifies the bytes: a service may change Type and Name.
type Blob struct {
	ID   string `json:"$blob" input:"keep"`
	Size int64  `json:"size"` // in bytes
	Type string `json:"type"` // media type; empty if unknown
	Name string `json:"name"` // file name; empty if unknown
}

// Blobs holds the blobs of one root call. It is safe for concurrent use. Its errors are [*Error].
type Blobs struct {
	spool *Spool

	mu     sync.Mutex
	byID   map[string]*heldBlob
	closed bool
}

type heldBlob struct {
	data   io.ReaderAt
	size   int64
	closer io.Closer   // nil if the data belongs to someone else
	writer *BlobWriter // set until the blob is finished
}

// NewBlobs returns an empty set that stores large blobs in spool, or in the system's temporary
// directory if spool is nil. The caller must close it.
func NewBlobs(spool *Spool) *Blobs {
	if spool == nil {
		spool = temporarySpool
	}
	return &Blobs{spool: spool}
}

// Attach adds a blob that reads size bytes from data without copying them. closer, unless it is
// nil, is closed when the blob is released, or immediately if Attach fails.
func (s *Blobs) Attach(data io.ReaderAt, size int64, mediaType, name string, closer io.Closer) (Blob, error) {
	held := &heldBlob{data: attached{data}, size: size, closer: closer}
	id, err := s.add(held)
	if err != nil {
		held.close()
		return Blob{}, err
	}
	return Blob{ID: id, Size: size, Type: mediaType, Name: name}, nil
}

// attached turns a short read into an error, so that a file that shrinks is never taken as complete.
// [Blobs.Open] keeps reads within the blob's size.
type attached struct{ data io.ReaderAt }

// ReadAt implements [io.ReaderAt].
func (a attached) ReadAt(p []byte, offset int64) (int, error) {
	n, err := a.data.ReadAt(p, offset)
	if n == len(p) {
		return n, nil
	}
	if known, ok := errors.AsType[*Error](err); ok {
		return n, known
	}
	e := Errorf(http.StatusInternalServerError, CodeBlobRead, "cannot read the blob at byte %d: its source was truncated or is unavailable", offset+int64(n))
	if !errors.Is(err, io.EOF) {
		e.Cause = err
	}
	return n, e
}

// Fits reports an error if the spool currently has no space for size more bytes. It reserves nothing.
func (s *Blobs) Fits(size int64) error {
	if size > s.spool.limit-s.spool.Used() {
		return s.spool.full()
	}
	return nil
}

// Create starts a blob. It can be read after [BlobWriter.Finish].
func (s *Blobs) Create(mediaType, name string) (*BlobWriter, error) {
	w := &BlobWriter{set: s, data: spooled{spool: s.spool}}
	id, err := s.add(&heldBlob{data: &w.data, closer: &w.data, writer: w})
	if err != nil {
		return nil, err
	}
	w.blob = Blob{ID: id, Type: mediaType, Name: name}
	return w, nil
}

// Write creates a blob from what write produces. If write fails, nothing is retained and its
// error is returned unchanged, unless the cause was the spool.
func (s *Blobs) Write(mediaType, name string, write func(io.Writer) error) (Blob, error) {
	w, err := s.Create(mediaType, name)
	if err != nil {
		return Blob{}, err
	}
	if err := write(w); err != nil {
		if _, full := w.data.state(); full != nil {
			err = full
		}
		w.Discard()
		return Blob{}, err
	}
	return w.Finish()
}

// Open returns a new reader of a blob. Its Size is authoritative; that of the handle is not.
func (s *Blobs) Open(b Blob) (*io.SectionReader, error) {
	held, ok := s.find(b.ID)
	switch {
	case !ok:
		return nil, blobNotFound(b)
	case held.writer != nil:
		return nil, Errorf(http.StatusInternalServerError, CodeArguments, "the blob is still being written; finish it before using it")
	}
	return io.NewSectionReader(held.data, 0, held.size), nil
}

// Release frees a blob before the call ends. It ignores a blob that the set does not hold.
func (s *Blobs) Release(b Blob) {
	s.mu.Lock()
	held := s.byID[b.ID]
	delete(s.byID, b.ID)
	s.mu.Unlock()
	if held != nil {
		held.close()
	}
}

// Close releases all blobs. No blob can be added afterwards.
func (s *Blobs) Close() {
	s.mu.Lock()
	all := s.byID
	s.byID, s.closed = nil, true
	s.mu.Unlock()
	for _, held := range all {
		held.close()
	}
}

func (s *Blobs) add(held *heldBlob) (string, error) {
	id := blobPrefix + rand.Text()
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case s.closed:
		return "", Errorf(http.StatusInternalServerError, CodeBlobNotFound, "cannot create a blob: the call has ended")
	case len(s.byID) >= maxBlobs:
		return "", Errorf(http.StatusInternalServerError, CodeTooLarge, "the call holds %d blobs, which is the limit; release those that it no longer needs", maxBlobs)
	case s.byID == nil:
		s.byID = map[string]*heldBlob{}
	}
	s.byID[id] = held
	return id, nil
}

func (s *Blobs) find(id string) (heldBlob, bool) {
	if s == nil {
		return heldBlob{}, false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if held, ok := s.byID[id]; ok {
		return *held, true
	}
	return heldBlob{}, false
}

func (h *heldBlob) close() {
	if h.closer != nil {
		_ = h.closer.Close() // the bytes are no longer needed
	}
}

func blobNotFound(b Blob) *Error {
	if b.ID == "" {
		return Errorf(http.StatusInternalServerError, CodeArguments, "expected a blob, but the value has no $blob field")
	}
	return Errorf(http.StatusInternalServerError, CodeBlobNotFound,
		"the blob does not exist: it was released, or it belongs to another call; to retain bytes after a call, write them to a file")
}

// BlobWriter builds one blob. Its errors are [*Error]; after one, every later write fails too.
type BlobWriter struct {
	set  *Blobs
	blob Blob
	data spooled
}

// Write implements [io.Writer].
func (w *BlobWriter) Write(p []byte) (int, error) { return w.data.Write(p) }

// Finish ends the blob and returns its handle.
func (w *BlobWriter) Finish() (Blob, error) {
	size, err := w.data.seal()
	if err != nil {
		w.Discard()
		return Blob{}, err
	}
	w.set.mu.Lock()
	defer w.set.mu.Unlock()
	held, ok := w.set.byID[w.blob.ID]
	if !ok {
		return Blob{}, blobNotFound(w.blob)
	}
	held.size, held.writer = size, nil
	blob := w.blob
	blob.Size = size
	return blob, nil
}

// Discard frees what was written. Otherwise, an unfinished blob is freed when the call ends.
func (w *BlobWriter) Discard() { w.set.Release(w.blob) }
