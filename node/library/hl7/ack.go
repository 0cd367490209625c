package hl7

import (
	"crypto/rand"
	"slices"
	"time"

	"signalbox.internal/node/library/fault"
)

// Ack returns an acknowledgement of the message, dated now. code is AA, AE, AR, CA, CE or CR, and
// text, which can be empty, becomes MSA-3. Sender and receiver are swapped, and the delimiters,
// processing ID, version and character set are retained. To respond to a query, change MSH-9 of
// the result and append segments.
func (m Message) Ack(code, text string, now time.Time) (Message, error) {
	if !slices.Contains([]string{"AA", "AE", "AR", "CA", "CE", "CR"}, code) {
		return Message{}, fault.New(codeValue, "the acknowledgement code must be AA, AE, AR, CA, CE or CR, got %s", fault.Quote(code))
	}
	if len(m.Segments) == 0 || m.Segments[0].Name != "MSH" {
		return Message{}, fault.New(codeValue, "the first segment must be MSH")
	}
	const controlIDLength = 20 // the limit up to version 2.6
	from := m.header()
	header := Fields{7: now.UTC().Format("20060102150405-0700"), 9: m.ackType(), 10: rand.Text()[:controlIDLength]}
	for _, move := range [][2]int{{1, 1}, {2, 2}, {3, 5}, {4, 6}, {5, 3}, {6, 4}, {11, 11}, {12, 12}, {18, 18}} {
		if value, ok := from[move[0]]; ok {
			header[move[1]] = value
		}
	}
	result := Fields{1: code, 2: ""}
	if id, ok := from[10]; ok {
		result[2] = id
	}
	if text != "" {
		result[3] = text
	}
	return Message{Segments: []Segment{{"MSH", header}, {"MSA", result}}}, nil
}

// ackType returns MSH-9 of an acknowledgement. Its third component exists since version 2.3.1.
func (m Message) ackType() any {
	event := item[[]any](m.header()[9], 2)
	switch {
	case event == nil:
		return "ACK"
	case m.headerText(12) < "2.3.1":
		return []any{"ACK", event}
	}
	return []any{"ACK", event, "ACK"}
}
