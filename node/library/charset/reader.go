package charset

import (
	"bufio"
	"io"

	"signalbox.internal/odb/textfile"
)

// NewReader converts a stream to UTF-8 without a byte order mark. Labels and byte order marks are
// those of [UTF8], and UTF-16 without a mark is recognized by its zero bytes if there is no label.
// Bytes that do not belong to the character set do not end the stream but yield invalid UTF-8,
// which the caller must check for.
func NewReader(label string, r io.Reader) (io.Reader, error) {
	buffered := bufio.NewReader(r)
	head, err := buffered.Peek(4)
	if err != nil && err != io.EOF { //nolint:errorlint // a wrapped one is a failure
		return nil, err
	}
	switch {
	case label != "" || len(head) < 4:
	case head[0]|head[2] == 0 && head[1] != 0 && head[3] != 0:
		label = "utf-16be"
	case head[1]|head[3] == 0 && head[0] != 0 && head[2] != 0:
		label = "utf-16le"
	}
	set, err := choose(label, head)
	if err != nil {
		return nil, err
	}
	return textfile.NewReader(buffered, set.Encoding)
}
