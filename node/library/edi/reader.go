package edi

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"unicode/utf8"

	"signalbox.internal/node/library/charset"
	"signalbox.internal/node/library/fault"
	"signalbox.internal/odb/textfile"
)

// ErrTruncated is wrapped by the error for a text that ends inside an envelope.
var ErrTruncated = errors.New("the file is incomplete; ask its sender for a new one")

// charsets has the character sets by their identifier in UNB. Senders also use that of UNOC with its two subsets.
var charsets = map[string]string{
	"UNOA": "iso-8859-1", "UNOB": "iso-8859-1", "UNOC": "iso-8859-1", "UNOD": "iso-8859-2", "UNOE": "iso-8859-5", "UNOF": "iso-8859-7",
	"UNOG": "iso-8859-3", "UNOH": "iso-8859-4", "UNOI": "iso-8859-6", "UNOJ": "iso-8859-8", "UNOK": "iso-8859-9",
}

// opened is an envelope whose trailer is yet to come.
type opened struct {
	header string // empty if there is none
	line   int
	count  int // of what it contains
}

// Reader yields the messages of a text with any number of interchanges.
type Reader struct {
	scanner
	*standard
	isX12     bool
	isDecoded bool   // a setting or a byte order mark has decided the character set
	charset   string // of the interchange, unless it is decoded

	open      [3]opened
	hasGroups bool // the interchange does
	message   Message
	text      []byte // of the message so far
}

// NewReader returns a reader for [EDIFACT] or [X12]. label, if set, overrides the character set of UNB. limit is the
// size of the largest message.
func NewReader(r io.Reader, format, label string, limit int) (*Reader, error) {
	buffered := bufio.NewReader(r)
	head, _ := buffered.Peek(4) //nolint:errcheck // reading reports it again
	isDecoded := label != "" || textfile.IsUTF16(head) || bytes.IndexByte(head, 0) >= 0 || bytes.HasPrefix(head, []byte(textfile.Mark))
	text, err := charset.NewReader(label, buffered)
	if err != nil {
		return nil, err
	}
	s := scanner{in: bufio.NewReaderSize(text, 64<<10), limit: limit}
	return &Reader{scanner: s, standard: standards[format], isX12: format == X12, isDecoded: isDecoded}, nil
}

// Next returns the next message once its own trailer is verified, or io.EOF. Any error ends the text. Only io.EOF shows
// that the interchanges were complete.
func (r *Reader) Next() (Message, error) {
	for {
		if err := r.nextSegment(); err != nil {
			return Message{}, err
		}
		tag, err := r.tag()
		if err != nil {
			return Message{}, err
		}
		level, isHeader := r.levelOf(tag)
		switch {
		case r.isCut && (level < 0 || isHeader):
			err = r.truncation()
		case level < 0:
			err = r.addSegment(tag)
		case isHeader:
			err = r.enter(level)
		default:
			if err = r.leave(level); err == nil && level == messageLevel {
				return r.finishMessage()
			}
		}
		if err != nil {
			return Message{}, err
		}
	}
}

func (r *Reader) errorf(format string, args ...any) error {
	return fmt.Errorf("line %d, segment %d: %w", r.line, r.number, fmt.Errorf(format, args...))
}

// innermost returns the level of the innermost open envelope, or -1.
func (r *Reader) innermost() int {
	level := messageLevel
	for level >= 0 && r.open[level].header == "" {
		level--
	}
	return level
}

func (r *Reader) truncation() error {
	level := r.innermost()
	if level < 0 {
		return r.errorf("the text ends inside a header, so %w", ErrTruncated)
	}
	e := r.envelopes[level]
	return r.errorf("the %s that starts on line %d has no trailer %s, so %w", e.name, r.open[level].line, e.trailer, ErrTruncated)
}

func (r *Reader) nextSegment() error {
	err := r.start()
	isBetween := r.innermost() < 0
	if err == nil && isBetween {
		err = r.startInterchange()
	}
	if err == nil {
		err = r.read()
	}
	switch {
	case err == io.EOF && !isBetween: //nolint:errorlint // a wrapped one is a failure
		return r.truncation()
	case errors.Is(err, errTooLong), len(r.text) > r.limit:
		return fault.New(fault.Limit, "line %d: the message is larger than the limit of %d bytes", r.line, r.limit)
	}
	return err
}

// startInterchange sets the syntax. An EDIFACT message without an interchange retains that of the previous one.
func (r *Reader) startInterchange() (err error) {
	text, _, _ := r.peek()
	switch tag := string(text[:min(len(text), 3)]); {
	case r.isX12 && tag == "ISA":
		err = r.startX12(text)
	case !r.isX12 && tag == "UNH" && r.syntax.Element != 0:
	case !r.isX12 && (tag == "UNA" || tag == "UNB" || tag == "UNH"):
		err = r.startEDIFACT(text)
	default:
		return r.errorf("an %s interchange starts with %s, but the text has %s; check the file and its format",
			r.name, r.envelopes[interchangeLevel].header, fault.Quote(strings.ToValidUTF8(tag, "?")))
	}
	switch {
	case err == io.EOF: //nolint:errorlint // a wrapped one is a failure
		return r.truncation()
	case errors.Is(err, errAdvice), errors.Is(err, errISA):
		return r.errorf("%w", err)
	}
	return err
}

func (r *Reader) tag() ([]byte, error) {
	tag := r.segment[:tagLength(r.segment)]
	rest := r.segment[len(tag):]
	isEnded := len(rest) == 0 || rest[0] == r.syntax.Element || rest[0] == r.syntax.Component
	switch {
	case r.isCut && len(rest) == 0:
		return nil, r.truncation()
	case len(tag) < 2 || !isEnded:
		return nil, r.errorf("the segment has no tag; its sender may have written the terminator %q inside a value", rune(r.syntax.Terminator))
	case r.isX12 && string(tag) == "BIN":
		return nil, r.errorf("BIN has binary data, which is not supported")
	}
	return tag, nil
}

func (r *Reader) addSegment(tag []byte) error {
	switch message := &r.open[messageLevel]; {
	case message.header != "":
		message.count++
		r.text = append(append(r.text, '\n'), r.segment...)
	case string(tag) != "TA1": // it acknowledges another interchange
		return r.errorf("%s is outside a %s; the header %s may be missing", tag, r.envelopes[messageLevel].name, r.envelopes[messageLevel].header)
	}
	return nil
}

func (r *Reader) unclosed(level int) error {
	e := r.envelopes[level]
	return r.errorf("the %s that starts on line %d has no trailer %s, so %w", e.name, r.open[level].line, e.trailer, errMissingPart)
}

var errMissingPart = errors.New("a part of the file is missing; ask its sender for a new one")

func (r *Reader) enter(level int) error {
	around, header := r.innermost(), string(r.segment)
	needsGroup := r.isX12 || r.hasGroups
	switch {
	case around >= level:
		return r.unclosed(around)
	case level == interchangeLevel:
		r.enterInterchange(header)
	case level == messageLevel && around == interchangeLevel && needsGroup:
		return r.errorf("the header %s of a group is absent, so %w", r.envelopes[groupLevel].header, errMissingPart)
	case around < 0 && level == groupLevel:
		return r.errorf("the header %s of an interchange is absent, so %w", r.envelopes[interchangeLevel].header, errMissingPart)
	case around < 0:
		r.syntax.Repetition = 0 // only UNB could declare the version that has it
	default:
		r.open[around].count++
		r.hasGroups = r.hasGroups || level == groupLevel
	}
	r.open[level] = opened{header: header, line: r.line}
	if level == messageLevel {
		r.open[level].count, r.text = 1, append(r.text[:0], header...)
		r.message = Message{Syntax: r.syntax, Type: r.syntax.value(header, r.typeElement, 1), Segment: r.number, Line: r.line}
	}
	return nil
}

func (r *Reader) enterInterchange(header string) {
	const firstWithRepetitions = "4"
	r.hasGroups = false
	if r.isX12 {
		return
	}
	r.charset = charsets[r.syntax.value(header, 1, 1)]
	if r.syntax.value(header, 1, 2) < firstWithRepetitions {
		r.syntax.Repetition = 0
	}
}

// leave verifies a trailer.
func (r *Reader) leave(level int) error {
	e, closed := r.envelopes[level], r.open[level]
	switch {
	case closed.header == "":
		return r.errorf("the trailer %s has no header %s, so %w", e.trailer, e.header, errMissingPart)
	case r.innermost() > level:
		return r.unclosed(r.innermost())
	}
	content := r.envelopes[messageLevel].name
	if level == messageLevel {
		content, closed.count = "segment", closed.count+1
	} else if level == interchangeLevel && r.hasGroups {
		content = "group"
	}
	trailer := string(r.segment)
	count, reference := r.syntax.value(trailer, 1, 1), r.syntax.value(trailer, 2, 1)
	declared, err := strconv.Atoi(count)
	hasCount, want := err == nil && declared == closed.count, r.syntax.value(closed.header, e.reference, 1)
	hasReference := strings.TrimLeft(reference, "0") == strings.TrimLeft(want, "0")
	switch {
	case r.isCut && (!hasCount || reference != want):
		return r.truncation()
	case !hasCount:
		return r.errorf("%s counts %s %ss, but the %s has %d; ask the sender for a correct file", e.trailer, fault.Quote(count), content, e.name, closed.count)
	case !hasReference:
		return r.errorf("%s has the reference %s, but its header %s has %s; ask the sender for a correct file", e.trailer, fault.Quote(reference), e.header, fault.Quote(want))
	}
	r.open[level] = opened{}
	return nil
}

func (r *Reader) finishMessage() (m Message, err error) {
	m = r.message
	envelope := strings.Trim(r.open[interchangeLevel].header+"\n"+r.open[groupLevel].header, "\n")
	text, errText := r.decode(r.text)
	m.Text = string(text)
	text, err = r.decode([]byte(envelope))
	m.Envelope, r.text = string(text), r.text[:0]
	if cmp.Or(errText, err) != nil {
		return m, fmt.Errorf("line %d: the message is not valid in its character set; set file.charset, for example to windows-1252", m.Line)
	}
	return m, nil
}

var errCharset = errors.New("invalid text")

// decode returns a text in UTF-8. Many senders of UTF-8 declare UNOC, in which such bytes would be no words.
func (r *Reader) decode(text []byte) ([]byte, error) {
	isValid := utf8.Valid(text)
	switch isDeclared := r.charset != "" && !r.isDecoded; {
	case isDeclared && (!isValid || r.charset != charsets["UNOC"]):
		return charset.UTF8(r.charset, text)
	case !isValid:
		return nil, errCharset
	}
	return text, nil
}
