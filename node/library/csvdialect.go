package library

import (
	"errors"
	"regexp"
	"strconv"
	"unicode/utf8"

	"signalbox.internal/node/library/charset"
	"signalbox.internal/node/library/fault"
	"signalbox.internal/node/library/ordered"
)

// NoQuote as CSVOptions.Quote makes quotes characters like others.
const NoQuote rune = -1

var (
	sepLine    = regexp.MustCompile(`^(?i:"?sep=([^\r\n])"?)[;,|\t ]*(\r\n|\r|\n|$)`)
	singleLine = regexp.MustCompile(`^\s*'[^'"\r\n]*'([\t;,|]'[^'"\r\n]*')*[\t;,|]*(\r|\n|$)`)
)

// csvText gives the bytes as text. Without a label the byte order mark counts; UTF-16
// without one is known by its zero bytes, which no table has.
func csvText(label string, data []byte) (string, error) {
	if err := checkNotContainer(data); err != nil {
		return "", err
	}
	guess := tableCharset(label, data)
	if label == "" && len(data) > 3 {
		switch [4]bool{data[0] == 0, data[1] == 0, data[2] == 0, data[3] == 0} {
		case [4]bool{true, false, true, false}:
			guess = "utf-16be"
		case [4]bool{false, true, false, true}:
			guess = "utf-16le"
		}
	}
	text, err := charset.UTF8(guess, data)
	if e, ok := errors.AsType[*fault.Error](err); ok && e.Code == "charset.invalid" {
		return "", fault.New(e.Code, "%s", e.Message).With(ordered.Of("option", "charset"))
	}
	return string(text), err
}

// dialect finds out how the text is written where the options do not say it, and takes
// a first line "sep=;" away. It refuses a text that can be split in two ways, and one
// that the delimiter of the options does not split but another does.
func (o *CSVOptions) dialect(text string) (string, error) {
	said := rune(0)
	if m := sepLine.FindStringSubmatch(text); m != nil {
		said, _ = utf8.DecodeRuneInString(m[1])
		if o.Delimiter != 0 && o.Delimiter != said {
			return "", wrongDelimiter("the first line declares the delimiter %s, but the configured delimiter is %s", said, o.Delimiter)
		}
		o.Delimiter, text = said, text[len(m[0]):]
	}
	if o.Quote == 0 {
		o.Quote = '"'
		if singleLine.MatchString(text[:min(len(text), surveyBytes)]) {
			o.Quote = '\''
		}
	}
	if said != 0 {
		return text, checkDelimiter(said)
	}
	s := surveyOf(text, *o)
	if o.Delimiter == 0 {
		found, err := s.find(!o.NoHeader)
		o.Delimiter, o.padded = found, s.padded(found) && !o.LazyQuotes
		return text, err
	}
	if other := s.instead(o.Delimiter); other != 0 && (len(s.lines) > 1 || !o.NoHeader) {
		return "", wrongDelimiter("the fields are separated by %s, but the configured delimiter is %s", other, o.Delimiter)
	}
	return text, nil
}

func wrongDelimiter(format string, a, b rune) error {
	return fault.New("csv.delimiter", format, strconv.Quote(string(a)), strconv.Quote(string(b))).
		With(ordered.Of("option", "delimiter"))
}
