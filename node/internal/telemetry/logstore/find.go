package logstore

import (
	"bytes"
	"slices"
)

// maxBytes is how much text one answer of a node may have, below what a node reads of another.
const maxBytes = 4 << 20

// answer is what one node tells.
type answer struct {
	Lines []numbered `json:"lines"` // in the order of their numbers
	Last  uint64     `json:"last"`  // number up to which the book was looked through
	More  bool       `json:"more"`  // there may be others beyond the lines
}

// find looks through the book.
func (b *Book) find(q question) answer {
	pages, inMemory, last := b.pages()
	out := answer{Last: last}
	size, by := 0, newSieve(&q)
	keep := func(text []byte, onDisk bool) (goOn bool) {
		n, ok := numberOf(text)
		isTwice := onDisk && n >= inMemory
		if !ok || isTwice || !q.within(n) {
			return true
		}
		l, ok := by.read(text)
		if !ok {
			return true
		}
		if len(out.Lines) == q.Limit || size+len(text) > maxBytes && size > 0 {
			out.More = true
			return false
		}
		size += len(text)
		out.Lines = append(out.Lines, l)
		return true
	}
	if q.Onward {
		onward(q.among(pages), by.open, keep)
		if out.More {
			out.Last = out.Lines[len(out.Lines)-1].Seq
		}
		return out
	}
	back(q.among(pages), by.open, keep)
	slices.Reverse(out.Lines)
	return out
}

// within reports whether a line of a number can have been asked for.
func (q *question) within(n uint64) bool { return n > q.After && (q.Before == 0 || n < q.Before) }

// among leaves out pages that cannot have what was asked for.
func (q *question) among(pages []page) []page {
	var out []page
	for i, p := range pages {
		isBefore := i+1 < len(pages) && pages[i+1].first <= q.After+1
		isAfter := q.Before != 0 && p.first >= q.Before
		isOld := p.file != nil && p.file.info.ModTime().Before(q.From) // it ended then
		if !isBefore && !isAfter && !isOld {
			out = append(out, p)
		}
	}
	return out
}

// onward hands out the lines, the oldest first, until keep has enough.
func onward(pages []page, open func(page) []byte, keep func(line []byte, onDisk bool) bool) {
	for _, p := range pages {
		for line := range bytes.Lines(open(p)) {
			if !keep(line, p.file != nil) {
				return
			}
		}
	}
}

// back hands out the lines, the newest first, until keep has enough.
func back(pages []page, open func(page) []byte, keep func(line []byte, onDisk bool) bool) {
	for _, p := range slices.Backward(pages) {
		for text := open(p); len(text) > 0; {
			start := bytes.LastIndexByte(text[:len(text)-1], '\n') + 1
			if !keep(text[start:], p.file != nil) {
				return
			}
			text = text[:start]
		}
	}
}
