package audit

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"
	"sync"
	"time"

	"signalbox.internal/odb"
	"signalbox.internal/odb/hostfs"
)

// spool is a file of entries that wait, one JSON object a line, each on disk
// before add returns. Its first line, of fixed length, tells how far the file is
// in the log already and how many entries did not fit. While the file cannot be
// written, entries are held in memory and come after those in it.
type spool struct {
	path  string
	limit int64

	mu     sync.Mutex
	file   *os.File // nil: it cannot be opened
	held   []spooledEntry
	size   int64 // end of the last whole line
	done   int64 // end of the last line that is in the log
	lost   int64 // entries that did not fit
	closed bool
}

// spooledEntry is an entry and when it was made.
type spooledEntry struct {
	At    time.Time      `json:"at"`
	Entry odb.AuditEntry `json:"entry"`
	Epoch string         `json:"epoch,omitempty"` // see Config.Epoch
}

// page is what next found.
type page struct {
	lines []spooledEntry
	bad   int   // lines that are not readable
	end   int64 // where the page ends in the file
	lost  int64 // of the spool, when there are no more lines
	held  int   // lines that were in memory
}

// mostHeld is how many entries are held in memory.
const mostHeld = 4096

const (
	header    = "signalbox audit spool 1 done=%020d lost=%020d\n"
	headerLen = int64(len("signalbox audit spool 1 done= lost=\n") + 40)
	pageBytes = 1 << 20 // more than the longest line
)

var errFull = errors.New("the audit spool is full")

// openSpool opens the file or makes it. One that is no spool is put aside, and its
// new name is told.
func openSpool(path string, limit int64) (s *spool, damaged string, err error) {
	s = &spool{path: path, limit: limit}
	if err = s.open(); errors.Is(err, errDamaged) {
		damaged = path + ".damaged"
		if err = hostfs.Rename(path, damaged); err == nil {
			err = s.open()
		}
	}
	return s, damaged, err
}

var errDamaged = errors.New("the spool header is invalid")

func (s *spool) open() error {
	f, err := os.OpenFile(s.path, os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	s.file = f
	if err := errors.Join(f.Chmod(0o600), s.read()); err != nil {
		s.file = nil
		return errors.Join(err, f.Close())
	}
	return nil
}

// read finds out what is in the file and cuts off a line that a crash has torn.
func (s *spool) read() error {
	info, err := s.file.Stat()
	if err != nil {
		return err
	}
	if info.Size() == 0 {
		return s.reset()
	}
	first := make([]byte, headerLen)
	if _, err := s.file.ReadAt(first, 0); err != nil {
		return errors.Join(errDamaged, err)
	}
	if n, err := fmt.Sscanf(string(first), header, &s.done, &s.lost); n != 2 || err != nil {
		return errors.Join(errDamaged, err)
	}
	if s.size, err = lastLine(s.file, info.Size()); err != nil {
		return err
	}
	if s.done < headerLen || s.done > s.size || s.lost < 0 {
		return errDamaged
	}
	return hostfs.Truncate(s.file, s.size)
}

// lastLine returns where the last whole line of a file of that size ends.
func lastLine(f io.ReaderAt, size int64) (int64, error) {
	b := make([]byte, pageBytes)
	for end := size; end > 0; {
		start := max(0, end-int64(len(b)))
		n, err := f.ReadAt(b[:end-start], start)
		if err != nil && !errors.Is(err, io.EOF) {
			return 0, err
		}
		if i := bytes.LastIndexByte(b[:n], '\n'); i >= 0 {
			return start + int64(i) + 1, nil
		}
		end = start
	}
	return 0, nil
}

// reset empties the file; what was lost stays told.
func (s *spool) reset() error {
	if err := hostfs.Truncate(s.file, headerLen); err != nil {
		return err
	}
	s.size, s.done = headerLen, headerLen
	return s.writeHeader()
}

func (s *spool) writeHeader() error {
	if s.file == nil {
		return nil
	}
	if _, err := s.file.WriteAt(fmt.Appendf(nil, header, s.done, s.lost), 0); err != nil {
		return err
	}
	return s.file.Sync()
}

// waiting reports whether there is something to be brought into the log.
func (s *spool) waiting() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.size > s.done || s.lost > 0 || len(s.held) > 0
}

// add appends entries and returns how many of them are kept, on disk if that can be
// written; the others are counted as lost.
func (s *spool) add(lines []spooledEntry) (kept int, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed { // an entry after the end: the file is there still
		if err := s.open(); err != nil {
			return 0, err
		}
		defer func() { err = errors.Join(err, s.file.Close()) }()
	}
	if s.file != nil && len(s.held) == 0 {
		kept, err = s.store(lines)
	}
	if hold := s.file == nil || len(s.held) > 0 || err != nil; hold && !s.closed {
		kept, err = min(len(lines), mostHeld-len(s.held)), nil
		s.held = append(s.held, lines[:kept]...)
	}
	if n := int64(len(lines) - kept); n > 0 {
		s.lost += n
		err = errors.Join(err, s.writeHeader())
	}
	return kept, err
}

// store writes as many entries to the file as there is room for; none with an error.
func (s *spool) store(lines []spooledEntry) (kept int, err error) {
	var b []byte
	for _, l := range lines {
		line, err := json.Marshal(l)
		if err != nil || s.size+int64(len(b)+len(line)) >= s.limit {
			break
		}
		b = append(append(b, line...), '\n')
		kept++
	}
	if kept == 0 {
		return 0, nil
	}
	if _, err = s.file.WriteAt(b, s.size); err == nil {
		err = s.file.Sync()
	}
	if err != nil {
		return 0, errors.Join(err, hostfs.Truncate(s.file, s.size))
	}
	s.size += int64(len(b))
	return kept, nil
}

// next reads the oldest entries that are not in the log yet, at most limit.
func (s *spool) next(limit int) (page, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	p := page{end: s.done}
	if s.closed {
		return p, fs.ErrClosed
	}
	if s.size == s.done && len(s.held) > 0 {
		p.held = min(len(s.held), limit)
		p.lines = slices.Clone(s.held[:p.held])
		return p, nil
	}
	if s.file == nil {
		p.lost = s.lost
		return p, nil
	}
	b := make([]byte, min(s.size-s.done, pageBytes))
	if _, err := s.file.ReadAt(b, s.done); err != nil {
		return p, err
	}
	for len(p.lines)+p.bad < limit {
		line, rest, whole := bytes.Cut(b, []byte("\n"))
		if !whole {
			break
		}
		b = rest
		p.end += int64(len(line)) + 1
		var l spooledEntry
		err := json.Unmarshal(line, &l)
		if err == nil {
			l.Entry, err = l.Entry.Clean()
		}
		if err != nil {
			p.bad++
			continue
		}
		p.lines = append(p.lines, l)
	}
	if p.end == s.done && s.size > s.done { // a line that nobody here has written
		p.bad, p.end = p.bad+1, s.size
	}
	if p.end == s.size && len(s.held) == 0 {
		p.lost = s.lost
	}
	return p, nil
}

// drop notes that a page is in the log.
func (s *spool) drop(p page) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.done = p.end
	s.lost -= p.lost
	if s.closed {
		return fs.ErrClosed
	}
	s.held = s.held[p.held:]
	if s.file == nil || p.held > 0 {
		return nil
	}
	if s.done == s.size {
		return s.reset()
	}
	return s.writeHeader()
}

func (s *spool) close() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return nil
	}
	s.closed = true
	var err error
	if left := s.held; len(left) > 0 {
		var kept int
		if s.file != nil {
			kept, err = s.store(left)
		}
		if kept < len(left) {
			err = fmt.Errorf("%d audit log entries were lost because the spool cannot be written: %w", len(left)-kept, errors.Join(err, errFull))
		}
	}
	if s.file == nil {
		return err
	}
	return errors.Join(err, s.file.Close())
}
