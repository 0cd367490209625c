package output

import (
	"io"
	"iter"

	"signalbox.internal/node/service"
)

// spool holds the texts of a file's sections until the file is complete. They share one blob, which a small file never needs.
type spool struct {
	blobs  *service.Blobs
	writer *service.BlobWriter
	size   int64
	blob   *service.Blob // once it is finished
}

// section is a text in a [spool].
type section struct {
	stored  [][2]int64 // the offset and the length of each part
	pending []byte     // follows those
}

// store moves the pending text of a section to the blob if that is long.
func (s *spool) store(text *section) (err error) {
	if len(text.pending) < flushSize/2 {
		return nil
	}
	if s.writer == nil {
		if s.writer, err = s.blobs.Create("", ""); err != nil {
			return err
		}
	}
	length := int64(len(text.pending))
	_, err = s.writer.Write(text.pending)
	text.stored, text.pending, s.size = append(text.stored, [2]int64{s.size, length}), text.pending[:0], s.size+length
	return err
}

// parts yields a section in the parts in which it was stored. Nothing can be stored afterwards.
func (s *spool) parts(text *section) iter.Seq2[[]byte, error] {
	return func(yield func([]byte, error) bool) {
		for _, part := range text.stored {
			if data, err := s.read(part[0], part[1]); !yield(data, err) || err != nil {
				return
			}
		}
		yield(text.pending, nil)
	}
}

func (s *spool) read(offset, length int64) ([]byte, error) {
	if s.blob == nil {
		blob, err := s.writer.Finish()
		s.writer = nil
		if err != nil {
			return nil, err
		}
		s.blob = &blob
	}
	content, err := s.blobs.Open(*s.blob)
	if err != nil {
		return nil, err
	}
	data := make([]byte, length)
	_, err = io.ReadFull(io.NewSectionReader(content, offset, length), data)
	return data, err
}

func (s *spool) discard() {
	if s.blob != nil {
		s.blobs.Release(*s.blob)
	} else if s.writer != nil {
		s.writer.Discard()
	}
}
