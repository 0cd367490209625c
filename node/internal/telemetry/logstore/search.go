package logstore

import (
	"bytes"
	"slices"
)

// maxResultBytes limits the text in one node's result. It is below the size limit for peer
// responses.
const maxResultBytes = 4 << 20

// searchResult is one node's response to a searchRequest.
type searchResult struct {
	Lines []entry `json:"lines"` // in sequence order
	Last  uint64  `json:"last"`  // sequence number up to which the log was searched
	More  bool    `json:"more"`  // more lines may match
}

// search returns this node's lines that match q.
func (s *Store) search(q searchRequest) searchResult {
	chunks, firstInMemory, last := s.chunks()
	out := searchResult{Last: last}
	size, f := 0, newFilter(&q)
	yield := func(text []byte, onDisk bool) (more bool) {
		n, ok := parseSeq(text)
		duplicate := onDisk && n >= firstInMemory
		if !ok || duplicate || !q.inSeqRange(n) {
			return true
		}
		l, ok := f.parseIfMatch(text)
		if !ok {
			return true
		}
		if len(out.Lines) == q.Limit || size+len(text) > maxResultBytes && size > 0 {
			out.More = true
			return false
		}
		size += len(text)
		out.Lines = append(out.Lines, l)
		return true
	}
	if q.Forward {
		scanForward(q.candidateChunks(chunks), f.chunkText, yield)
		if out.More {
			out.Last = out.Lines[len(out.Lines)-1].Seq
		}
		return out
	}
	scanBackward(q.candidateChunks(chunks), f.chunkText, yield)
	slices.Reverse(out.Lines)
	return out
}

// inSeqRange reports whether the sequence number n is within q's bounds.
func (q *searchRequest) inSeqRange(n uint64) bool {
	return n > q.After && (q.Before == 0 || n < q.Before)
}

// candidateChunks omits the chunks that cannot contain a match.
func (q *searchRequest) candidateChunks(chunks []chunk) []chunk {
	var out []chunk
	for i, p := range chunks {
		isBefore := i+1 < len(chunks) && chunks[i+1].firstSeq <= q.After+1
		isAfter := q.Before != 0 && p.firstSeq >= q.Before
		isOld := p.file != nil && p.file.info.ModTime().Before(q.From) // its last line is too old
		if !isBefore && !isAfter && !isOld {
			out = append(out, p)
		}
	}
	return out
}

// scanForward passes lines to yield, oldest first, until it returns false.
func scanForward(chunks []chunk, readChunk func(chunk) []byte, yield func(line []byte, onDisk bool) bool) {
	for _, p := range chunks {
		for line := range bytes.Lines(readChunk(p)) {
			if !yield(line, p.file != nil) {
				return
			}
		}
	}
}

// scanBackward passes lines to yield, newest first, until it returns false.
func scanBackward(chunks []chunk, readChunk func(chunk) []byte, yield func(line []byte, onDisk bool) bool) {
	for _, p := range slices.Backward(chunks) {
		for text := readChunk(p); len(text) > 0; {
			start := bytes.LastIndexByte(text[:len(text)-1], '\n') + 1
			if !yield(text[start:], p.file != nil) {
				return
			}
			text = text[:start]
		}
	}
}
