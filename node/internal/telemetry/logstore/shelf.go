package logstore

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"syscall"
)

// files is how many files the room on the disk is divided into; the oldest goes when there is
// no room for another.
const files = 16

// shelf is a folder with files of lines, each named after the number of its first one.
type shelf struct {
	dir  string
	room atomic.Int64 // bytes that all files may take together

	// Of the one goroutine that writes.
	path string // of the file that grows; empty: the next line begins one
	size int64
}

// file is one on the shelf.
type file struct {
	first uint64
	path  string
	info  fs.FileInfo
}

// list returns the files, the oldest first. What else is in the folder is left alone.
func (s *shelf) list() []file {
	entries, err := os.ReadDir(s.dir)
	if err != nil {
		return nil // there is none yet
	}
	var out []file
	for _, e := range entries {
		f := file{path: filepath.Join(s.dir, e.Name())}
		if n, err := fmt.Sscanf(e.Name(), "%020d.jsonl", &f.first); n != 1 || err != nil {
			continue
		}
		if f.info, err = e.Info(); err == nil {
			out = append(out, f)
		}
	}
	slices.SortFunc(out, func(a, b file) int { return cmp.Compare(a.first, b.first) })
	return out
}

// last returns the number of the newest line that can be read; 0: there is none.
func (s *shelf) last() uint64 {
	for _, f := range slices.Backward(s.list()) {
		text, err := os.ReadFile(f.path)
		if err != nil {
			continue
		}
		for len(text) > 0 {
			start := bytes.LastIndexByte(text[:len(text)-1], '\n') + 1
			if n, ok := numberOf(text[start:]); ok {
				return n
			}
			text = text[:start]
		}
	}
	return 0
}

// write puts whole lines on the disk, the first of which has a number. After an error none
// of them is there, or the file ends with them and no other is added to it.
func (s *shelf) write(first uint64, text []byte) error {
	most := s.room.Load() / files
	if s.path == "" || s.size > 0 && s.size+int64(len(text)) > most {
		s.makeRoom(max(most, int64(len(text))))
		s.path, s.size = filepath.Join(s.dir, fmt.Sprintf("%020d.jsonl", first)), 0
	}
	err := s.add(text)
	if errors.Is(err, fs.ErrNotExist) { // the folder, too
		if err = os.Mkdir(s.dir, 0o700); err == nil {
			err = s.add(text)
		}
	}
	if all := s.list(); errors.Is(err, syscall.ENOSPC) && len(all) > 1 {
		err = errors.Join(err, os.Remove(all[0].path)) // what is new counts for more, the next time
	}
	return err
}

// add appends to the file, or leaves it as it was.
func (s *shelf) add(text []byte) error {
	f, err := os.OpenFile(s.path, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	if _, err = f.Write(text); err != nil {
		if f.Truncate(s.size) != nil {
			s.path = "" // it ends in half a line
		}
		return errors.Join(err, f.Close())
	}
	s.size += int64(len(text))
	return f.Close()
}

// makeRoom removes the oldest files until so many bytes more fit.
func (s *shelf) makeRoom(n int64) {
	all := s.list()
	for _, f := range all {
		n += f.info.Size()
	}
	for _, f := range all {
		if n <= s.room.Load() || os.Remove(f.path) != nil {
			return
		}
		n -= f.info.Size()
	}
}
