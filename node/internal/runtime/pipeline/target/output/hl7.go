package output

import (
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/identify"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/library/hl7"
	"signalbox.internal/node/service"
)

// controlIDLength is the limit of MSH-10 in most versions.
const controlIDLength = 20

func isAboutMessage(e *service.Error) bool { return strings.HasPrefix(e.Code, "hl7.") }

// parsedHL7 accepts a parsed message or its text.
func parsedHL7(message any) (m hl7.Message, err error) {
	if text, isText := message.(string); isText {
		return hl7.Parse(text)
	}
	err = m.UnmarshalJSON(value.Append(nil, message))
	return m, err
}

// HL7Bytes encodes a message. It rejects one that is malformed, or has a character that its character set lacks.
func HL7Bytes(run *pipeline.Run, message any, declareCharset bool) (data []byte, err error) {
	m, err := parsedHL7(message)
	if err == nil {
		if declareCharset {
			m = m.WithCharset("")
		}
		data, err = m.Bytes()
	}
	return data, run.Rejecting(pipeline.LibraryError(err), isAboutMessage)
}

func segmentsOf(message any) []any { return value.AsList(value.Get(message, "segments")) }

// headerOf returns the fields of a message's MSH segment.
func headerOf(message any) *value.Object {
	segments := segmentsOf(message)
	if len(segments) == 0 {
		return nil
	}
	return value.AsObject(value.Get(segments[0], "MSH"))
}

// ControlID returns MSH-10 of a message, or nil.
func ControlID(message any) any { return headerOf(message).Get("10") }

// WithControlID returns a copy of a message whose MSH-10 is derived from a key.
func WithControlID(message any, key string) any {
	segments := []any{value.Of("MSH", headerOf(message).With("10", identify.Hash(key)[:controlIDLength]))}
	if given := segmentsOf(message); len(given) > 0 {
		segments = append(segments, given[1:]...)
	}
	return value.AsObject(message).With("segments", segments)
}

// WithSetIDs returns a message in which the occurrences of the segments in SetIDs are numbered from 1.
func (c *HL7Completion) WithSetIDs(message any) any {
	if len(c.SetIDs) == 0 {
		return message
	}
	segments := slices.Clone(segmentsOf(message))
	for _, name := range c.SetIDs {
		count := 0
		for i, segment := range segments {
			if fields := value.AsObject(value.Get(segment, name)); fields != nil {
				count++
				segments[i] = value.Of(name, fields.With("1", strconv.Itoa(count)))
			}
		}
	}
	return value.AsObject(message).With("segments", segments)
}

// hl7Form is that of a file of messages. Those whose MSH-10 was emptied get one from key and their position.
func hl7Form(run *pipeline.Run, completion *HL7Completion, key string) form {
	count, lacksLineEnd := 0, false
	row := func(out []byte, message any, _ bool) ([]byte, error) {
		if lacksLineEnd {
			out = append(out, '\r')
		}
		count++
		if ControlID(message) == "" {
			message = WithControlID(message, key+" "+strconv.Itoa(count))
		}
		data, err := HL7Bytes(run, completion.WithSetIDs(message), completion.DeclareCharset)
		lacksLineEnd = len(data) == 0 || data[len(data)-1] != '\r' && data[len(data)-1] != '\n'
		return append(out, data...), err
	}
	return form{mediaType: "x-application/hl7-v2+er7", isBinary: true, row: row}
}
