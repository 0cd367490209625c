package hl7

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/node/library/fault"
)

// envelope verifies the headers and trailers of batches (BHS, BTS) and files (FHS, FTS).
type envelope struct {
	fileLine, batchLine int // of a header whose trailer is due
	batches, messages   int
	fragments           int // texts without a header, each of which may have been a message
}

func isEnvelope(text string) bool {
	return len(text) >= 3 && slices.Contains([]string{"FHS", "BHS", "BTS", "FTS"}, text[:3]) && (len(text) == 3 || isPunctuation(text[3]))
}

func (e *envelope) add(l line) (err error) {
	name := l.text[:3]
	if name == "BTS" {
		err = checkCount(l, "messages in the batch", e.messages, e.fragments)
	} else {
		err = checkClosed("BHS", "BTS", e.batchLine)
	}
	if name == "BTS" || e.messages > 0 { // a batch needs neither header nor trailer
		e.batches++
	}
	e.batchLine, e.messages, e.fragments = 0, 0, 0
	switch name {
	case "BHS":
		e.batchLine = l.number
	case "FHS":
		err = cmp.Or(err, e.finish())
		*e = envelope{fileLine: l.number}
	case "FTS":
		err = cmp.Or(err, checkCount(l, "batches in the file", e.batches, 0))
		*e = envelope{}
	}
	return err
}

func (e *envelope) finish() error {
	return cmp.Or(checkClosed("BHS", "BTS", e.batchLine), checkClosed("FHS", "FTS", e.fileLine))
}

func checkClosed(header, trailer string, number int) error {
	if number == 0 {
		return nil
	}
	return fault.New(codeSyntax, "line %d: %s has no %s, so the file is probably truncated; ask the sender for the complete file", number, header, trailer)
}

// checkCount compares the first field of a trailer, which is optional, with what was found.
func checkCount(trailer line, what string, found, doubtful int) error {
	if len(trailer.text) <= len("BTS|") {
		return nil
	}
	field, _, _ := strings.Cut(trailer.text[4:], trailer.text[3:4])
	field = strings.TrimSpace(field)
	if n, err := strconv.Atoi(field); field == "" || err == nil && n >= found && n <= found+doubtful {
		return nil
	}
	return fault.New(codeSyntax, "line %d: %s-1 is %s, but the number of %s is %d; ask the sender for a correct file",
		trailer.number, trailer.text[:3], fault.Quote(field), what, found)
}
