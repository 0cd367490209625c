package writebehind

import (
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"sync"

	"github.com/ncruces/go-sqlite3/vfs"

	"signalbox.internal/odb/hostfs"
)

// The format of a write-ahead log: https://sqlite.org/fileformat2.html#the_write_ahead_log
const (
	headerSize      = 32
	frameHeaderSize = 24
)

// log is the write-ahead log of one database. SQLite writes and reads it in memory. What is on
// the disk is one, too, that says the same with fewer pages.
type log struct {
	mu    sync.RWMutex
	pages memory

	saving sync.Mutex // before mu
	files  []*file    // by which connections have it open

	saved int      // frames of which the disk knows
	end   int64    // of what the disk has of them
	sum   checksum // of that
}

// checksum is the running one of a write-ahead log.
type checksum struct{ a, b uint32 }

func (c checksum) add(order binary.ByteOrder, data []byte) checksum {
	for ; len(data) >= 8; data = data[8:] {
		c.a += order.Uint32(data) + c.b
		c.b += order.Uint32(data[4:]) + c.a
	}
	return c
}

// header is the beginning of a log, as SQLite wrote it.
type header []byte

func (h header) pageSize() int { return int(binary.BigEndian.Uint32(h[8:])) }
func (h header) salts() []byte { return h[16:24] }
func (h header) sum() checksum {
	return checksum{binary.BigEndian.Uint32(h[24:]), binary.BigEndian.Uint32(h[28:])}
}

// order is that of the words which checksums add up.
func (h header) order() binary.ByteOrder {
	if h[3]&1 == 1 {
		return binary.BigEndian
	}
	return binary.LittleEndian
}

// frame is the header of a page in a log.
type frame []byte

func (f frame) page() uint32   { return binary.BigEndian.Uint32(f) }
func (f frame) commit() uint32 { return binary.BigEndian.Uint32(f[4:]) } // pages of the database; 0: more frames follow

// write stores what SQLite writes. A new header begins the log anew: then all of the one before
// is in the database, on the disk.
func (l *log) write(p []byte, off int64) error {
	if off == 0 {
		l.saving.Lock()
		defer l.saving.Unlock()
		l.truncate(0)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.pages.writeAt(p, off)
}

// truncate cuts the log in memory. The caller holds saving.
func (l *log) truncate(size int64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.pages.truncate(size)
	if size == 0 {
		l.saved = 0
	}
}

func (l *log) read(p []byte, off int64) error {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.pages.readAt(p, off)
}

func (l *log) size() int64 {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.pages.size
}

// save brings all transactions to the disk that it does not know yet, as one, and each page of
// them once. What is committed stays as it is, so others may go on. The caller holds saving.
func (l *log) save(disk vfs.File) error {
	h := make(header, headerSize)
	if err := l.read(h, 0); err != nil {
		if errors.Is(err, errShort) { // nothing was written
			return nil
		}
		return err
	}
	size := int64(frameHeaderSize + h.pageSize())
	at := func(n int) int64 { return headerSize + int64(n)*size }
	newest, last, err := l.newest(h, at)
	if err != nil || last == nil {
		return err
	}
	if l.saved == 0 {
		if err := begin(disk, h); err != nil {
			return err
		}
		l.end, l.sum = headerSize, h.sum()
	}
	end, sum := l.end, l.sum
	data := make([]byte, size)
	for i, n := range newest {
		if err := l.read(data, at(n)); err != nil {
			return err
		}
		binary.BigEndian.PutUint32(data[4:], 0)
		if i == len(newest)-1 {
			copy(data[4:8], last[4:8])
		}
		sum = sum.add(h.order(), data[:8]).add(h.order(), data[frameHeaderSize:])
		binary.BigEndian.PutUint32(data[16:], sum.a)
		binary.BigEndian.PutUint32(data[20:], sum.b)
		if _, err := disk.WriteAt(data, end); err != nil {
			return err
		}
		end += size
	}
	if err := disk.Sync(vfs.SYNC_NORMAL); err != nil {
		return err
	}
	l.saved, l.end, l.sum = newest[len(newest)-1]+1, end, sum
	return nil
}

// begin puts a header on the disk before anything else of a new log: what is there of the one
// before must not be taken for a part of it, nor be believed once the database has changed.
func begin(disk vfs.File, h header) error {
	before, err := disk.Size()
	if err == nil {
		_, err = disk.WriteAt(h, 0)
	}
	if err == nil && before > headerSize {
		err = disk.Sync(vfs.SYNC_NORMAL)
	}
	return err
}

// newest returns which frames have the newest of each page that was committed since the log was
// saved, in their order, and the header of the last one; nil: there is none.
func (l *log) newest(h header, at func(int) int64) (frames []int, last frame, err error) {
	of := map[uint32]int{}      // by page
	pending := map[uint32]int{} // the same of a transaction that may not end
	for n, size := l.saved, l.size(); at(n+1) <= size; n++ {
		f := make(frame, frameHeaderSize)
		if err := l.read(f, at(n)); err != nil {
			return nil, nil, err
		}
		if !slices.Equal(f[8:16], h.salts()) {
			break
		}
		pending[f.page()] = n
		if f.commit() == 0 {
			continue
		}
		maps.Copy(of, pending)
		clear(pending)
		last = f
	}
	for _, n := range of {
		frames = append(frames, n)
	}
	slices.Sort(frames)
	return frames, last, nil
}

const (
	blockSize = 1 << 18
	// inMemory is how much of a log is in memory. Only transactions that change much need more.
	inMemory = 64 * blockSize
)

// memory is a file in memory, whose end is in a real one if it is long.
type memory struct {
	name   string // of that file
	blocks [][]byte
	rest   *os.File // nil: there is none
	size   int64
}

func (m *memory) truncate(size int64) {
	m.size = min(m.size, size)
	if m.size <= inMemory {
		m.drop()
	}
}

// drop gives the real file back.
func (m *memory) drop() {
	if m.rest != nil {
		_ = m.rest.Close() // nobody reads it again
		_ = hostfs.Remove(m.name)
		m.rest = nil
	}
}

var errShort = errors.New("read past the end of the write-ahead log")

func (m *memory) readAt(p []byte, off int64) error {
	if off+int64(len(p)) > m.size {
		return errShort
	}
	return m.each(p, off, func(part, block []byte) { copy(part, block) }, (*os.File).ReadAt)
}

func (m *memory) writeAt(p []byte, off int64) error {
	for int64(len(m.blocks))*blockSize < min(off+int64(len(p)), inMemory) {
		m.blocks = append(m.blocks, make([]byte, blockSize))
	}
	if off+int64(len(p)) > inMemory && m.rest == nil {
		f, err := os.OpenFile(m.name, os.O_RDWR|os.O_CREATE|os.O_TRUNC, 0o600)
		if err != nil {
			return fmt.Errorf("allocate space for a large transaction: %w", err)
		}
		m.rest = f
	}
	if err := m.each(p, off, func(part, block []byte) { copy(block, part) }, (*os.File).WriteAt); err != nil {
		return err
	}
	m.size = max(m.size, off+int64(len(p)))
	return nil
}

// each calls do with the parts of p and the blocks that they belong to, and rest with what
// belongs into the real file.
func (m *memory) each(p []byte, off int64, do func(part, block []byte), rest func(*os.File, []byte, int64) (int, error)) error {
	for len(p) > 0 && off < inMemory {
		block := m.blocks[off/blockSize][off%blockSize:]
		n := min(len(p), len(block))
		do(p[:n], block[:n])
		p, off = p[n:], off+int64(n)
	}
	if len(p) == 0 {
		return nil
	}
	_, err := rest(m.rest, p, off-inMemory)
	return err
}
