package pipeline

import (
	"bufio"
	"errors"
	"io"
	"iter"

	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/service"
)

// Spool is a list of which only the first element is in memory. The others are in a blob, as [value.Marshal] encodes
// them. Lists of values are much cheaper than structs. Add all elements before reading any.
type Spool[T any] struct {
	blobs  *service.Blobs
	first  *T
	writer *service.BlobWriter
	blob   *service.Blob
	rest   *bufio.Reader // of an interrupted Drain
	parser value.Parser
}

// NewSpool returns an empty list.
func NewSpool[T any](blobs *service.Blobs) *Spool[T] { return &Spool[T]{blobs: blobs} }

// Add appends an element.
func (s *Spool[T]) Add(element T) (err error) {
	if s.first == nil {
		s.first = &element
		return nil
	}
	if s.writer == nil {
		if s.writer, err = s.blobs.Create("", ""); err != nil {
			return err
		}
	}
	line, err := encodeElement(element)
	if err == nil {
		_, err = s.writer.Write(append(line, '\n'))
	}
	return err
}

// All yields the elements without removing them. Do not combine it with Drain.
func (s *Spool[T]) All() iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		if s.first != nil && !yield(*s.first, nil) {
			return
		}
		s.rest = nil
		s.yieldRest(yield)
	}
}

// Drain removes and yields the elements. After an interrupted loop, another one yields the rest.
func (s *Spool[T]) Drain() iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		if first := s.first; first != nil {
			s.first = nil
			if !yield(*first, nil) {
				return
			}
		}
		if s.yieldRest(yield) && s.blob != nil {
			s.blobs.Release(*s.blob)
			s.writer, s.blob, s.rest = nil, nil, nil
		}
	}
}

// yieldRest yields the elements in the blob, and reports whether it has reached their end.
func (s *Spool[T]) yieldRest(yield func(T, error) bool) bool {
	for s.writer != nil {
		var element T
		line, err := s.nextLine()
		if errors.Is(err, io.EOF) {
			break
		}
		if err == nil {
			err = s.decode(line, &element)
		}
		if !yield(element, err) || err != nil {
			return false
		}
	}
	return true
}

func (s *Spool[T]) nextLine() ([]byte, error) {
	if s.blob == nil {
		blob, err := s.writer.Finish()
		if err != nil {
			return nil, err
		}
		s.blob = &blob
	}
	if s.rest == nil {
		content, err := s.blobs.Open(*s.blob)
		if err != nil {
			return nil, err
		}
		s.rest = bufio.NewReaderSize(content, 64<<10)
	}
	return s.rest.ReadBytes('\n')
}

func encodeElement(element any) ([]byte, error) {
	if list, ok := element.([]any); ok {
		return value.Append(nil, list), nil
	}
	return value.Marshal(element)
}

func (s *Spool[T]) decode(line []byte, element any) error {
	if list, ok := element.(*[]any); ok {
		*list = value.AsList(s.parser.ParseValid(string(line)))
		return nil
	}
	return value.Unmarshal(line, element)
}
