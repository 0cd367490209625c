package xlsx

import (
	"bufio"
	"encoding/binary"
	"encoding/xml"
	"errors"
	"fmt"
	"os"

	"signalbox.internal/odb/hostfs"
)

// sharedStrings is the workbook's string table, which cells refer to by index.
type sharedStrings struct {
	text    spill
	offsets spill // count+1 positions in text, 8 bytes each
	count   int
	buffer  []byte
}

func (s *sharedStrings) load(b *workbook, tempDir string) error {
	if b.strings == "" {
		return nil
	}
	s.text.dir, s.offsets.dir = tempDir, tempDir
	var offset [8]byte
	if err := s.offsets.append(offset[:]); err != nil {
		return err
	}
	return b.scan(b.strings, "sst", func(p *part, e xml.StartElement) (err error) {
		if e.Name.Local != "si" {
			return nil
		}
		p.startItem()
		if s.buffer, err = p.appendRichText(s.buffer[:0], "si"); err != nil {
			return err
		}
		if err := s.text.append(s.buffer); err != nil {
			return err
		}
		s.count++
		binary.LittleEndian.PutUint64(offset[:], uint64(s.text.size))
		return s.offsets.append(offset[:])
	})
}

func (s *sharedStrings) get(index int) (string, error) {
	bounds, err := s.offsets.read(int64(index)*8, 16)
	if err != nil {
		return "", err
	}
	start, end := binary.LittleEndian.Uint64(bounds), binary.LittleEndian.Uint64(bounds[8:])
	text, err := s.text.read(int64(start), int(end-start))
	return unescape(string(text)), err
}

func (s *sharedStrings) close() error { return errors.Join(s.text.close(), s.offsets.close()) }

const spillMemory = 4 << 20

// spill is an append-only buffer that stores its first spillMemory bytes in memory and
// the rest in a temporary file.
type spill struct {
	dir      string
	size     int64
	memory   []byte
	file     *os.File
	writer   *bufio.Writer
	unlinked bool
}

func (s *spill) append(data []byte) (err error) {
	s.size += int64(len(data))
	n := min(len(data), spillMemory-len(s.memory))
	s.memory = append(s.memory, data[:n]...)
	if n == len(data) {
		return nil
	}
	if s.file == nil {
		if s.dir != "" {
			_ = os.MkdirAll(s.dir, 0o700) // CreateTemp reports an unusable directory
		}
		if s.file, err = os.CreateTemp(s.dir, "xlsx-*"); err != nil {
			return fmt.Errorf("buffer the workbook: %w", err)
		}
		s.unlinked = hostfs.Unlink(s.file)
		s.writer = bufio.NewWriterSize(s.file, 64<<10)
	}
	if _, err := s.writer.Write(data[n:]); err != nil {
		return fmt.Errorf("buffer the workbook: %w", err)
	}
	return nil
}

// read returns n appended bytes. The caller must not modify them.
func (s *spill) read(offset int64, n int) ([]byte, error) {
	if end := offset + int64(n); end <= spillMemory {
		return s.memory[offset:end], nil
	}
	data := make([]byte, n)
	copied := copy(data, s.memory[min(offset, spillMemory):])
	err := s.writer.Flush()
	if err == nil {
		_, err = s.file.ReadAt(data[copied:], max(offset-spillMemory, 0))
	}
	if err != nil {
		return nil, fmt.Errorf("buffer the workbook: %w", err)
	}
	return data, nil
}

func (s *spill) close() error {
	if s.file == nil {
		return nil
	}
	err := s.file.Close()
	if !s.unlinked {
		err = errors.Join(err, hostfs.Remove(s.file.Name()))
	}
	s.file = nil
	return err
}
