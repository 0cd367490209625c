package records

import "bytes"

// Outline collects the text of a JSON or XML document in UTF-8, without any record but the first.
type Outline struct {
	Limit   int    // in bytes; Text is truncated once it exceeds that
	Text    []byte // complete once the reader has returned io.EOF
	Omitted int    // the number of records that Text lacks

	OmitsFirst bool // Text lacks the first record too

	hasRecord bool
}

// IsFull reports whether further text is dropped.
func (o *Outline) IsFull() bool { return len(o.Text) > o.Limit }

func (o *Outline) add(text []byte) {
	if o != nil && !o.IsFull() {
		o.Text = append(o.Text, text...)
	}
}

func (o *Outline) addRecord(text []byte) {
	switch {
	case o == nil, o.IsFull():
	case o.hasRecord, o.OmitsFirst:
		o.Text = bytes.TrimRight(o.Text, ", \t\r\n") // the separator
		o.Omitted++
	default:
		o.hasRecord = true
		o.add(text)
	}
}
