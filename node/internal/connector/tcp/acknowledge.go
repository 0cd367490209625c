package tcp

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/tidwall/gjson"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/library/hl7"
	"signalbox.internal/node/library/ordered"
	"signalbox.internal/node/service"
	"signalbox.internal/odb/textlimit"
)

// maxAckText is the length of MSA-3 in the standard.
const maxAckText = 80

// latin1 maps every byte to a character, so it preserves a header whose character set is unknown.
const latin1 = "iso-8859-1"

// ackRequest is which acknowledgements the sender of a message wants: AL (always), NE (never),
// ER (after an error) or SU (after success).
type ackRequest struct {
	accept      string // MSH-15
	application string // MSH-16
}

func ackRequestOf(m hl7.Message, mode string) ackRequest {
	r := ackRequest{textAt(m, "MSH-15"), textAt(m, "MSH-16")}
	switch {
	case mode == ackOriginal || r.accept == "" && textAt(m, "MSH-9") != "ACK":
		return ackRequest{"NE", "AL"}
	case r.accept == "": // acknowledging an acknowledgement could start a loop
		return ackRequest{"NE", "NE"}
	case r.application == "":
		r.application = "NE"
	}
	return r
}

// level returns the first letter of the code that reports an outcome, or "" if none is wanted.
func (r ackRequest) level(success bool) string {
	wanted := func(condition string) bool {
		return condition != "NE" && (condition != "ER" || !success) && (condition != "SU" || success)
	}
	switch {
	case wanted(r.accept):
		return "C"
	case wanted(r.application):
		return "A"
	}
	return ""
}

// textAt returns the text at a valid path, or "" if the value is not a text.
func textAt(m hl7.Message, path string) string {
	text, _ := m.Get(path)
	return text
}

// hl7Responder acknowledges one HL7 message.
type hl7Responder struct {
	*source
	header   hl7.Message // only MSH
	encoding string      // of a reply without MSH-18
	request  ackRequest
	prepared []byte // the service's own reply
}

// newHL7Responder reads the header of a message that may be malformed.
func newHL7Responder(s *source, data []byte) *hl7Responder {
	line := bytes.TrimLeft(data, " \t\r\n")
	if end := bytes.IndexAny(line, "\r\n"); end >= 0 {
		line = line[:end]
	}
	line = line[:min(len(line), headSize)]
	r := &hl7Responder{source: s, encoding: s.Charset}
	var err error
	if r.header, err = hl7.DecodeStandard(line, s.Charset); err != nil {
		if r.header, err = hl7.DecodeLatin1(line); err != nil {
			r.header, err = hl7.DecodeLatin1(withStandardEncoding(line))
		}
		if err != nil {
			r.header = hl7.Message{Segments: []hl7.Segment{{Name: "MSH", Fields: hl7.Fields{11: "P", 12: "2.5"}}}}
		}
		r.encoding = latin1
		delete(r.header.Segments[0].Fields, 18)
	}
	r.request = ackRequestOf(r.header, s.AckMode)
	return r
}

// withStandardEncoding replaces MSH-2, so that the other fields can be read if it is invalid.
func withStandardEncoding(header []byte) []byte {
	if len(header) < len("MSH|") {
		return header
	}
	_, rest, _ := bytes.Cut(header[4:], header[3:4])
	return bytes.Join([][]byte{header[:3], []byte(`^~\&`), rest}, header[3:4])
}

// messageID returns an ID that is the same if the sender repeats the message, or "" without
// MSH-10. It includes a hash of the content, because senders reuse control IDs.
func (r *hl7Responder) messageID(data []byte) string {
	id := textAt(r.header, "MSH-10")
	if id == "" {
		return ""
	}
	sum := sha256.Sum256(data)
	return fmt.Sprintf("%.40s-%x", asciiOnly(id), sum[:12])
}

func asciiOnly(text string) string {
	return strings.Map(func(c rune) rune {
		if c < ' ' || c > '~' {
			return '?'
		}
		return c
	}, text)
}

func (r *hl7Responder) reportsFailure() bool { return r.request.level(false) != "" }

func (r *hl7Responder) confirmsSuccess() bool { return r.request.level(true) != "" }

// prepare uses a result that is an HL7 message as the reply, and ignores any other.
func (r *hl7Responder) prepare(result []byte) *service.Error {
	var reply hl7.Message
	var err error
	switch text, isText := ordered.Text(result); {
	case isText && strings.HasPrefix(text, "MSH"):
		reply, err = hl7.Parse(strings.TrimRight(text, "\r\n") + "\r")
	case bytes.HasPrefix(result, []byte("MSH")): // a response with its own media type
		reply, err = hl7.Parse(strings.TrimRight(string(result), "\r\n") + "\r")
	case gjson.GetBytes(result, "segments").IsArray():
		err = reply.UnmarshalJSON(result)
	default:
		return nil
	}
	if err == nil && (textAt(reply, "MSA-1") == "" || textAt(reply, "MSA-2") != textAt(r.header, "MSH-10")) {
		err = errors.New("it needs an MSA segment with the message's MSH-10 in MSA-2; build it with hl7.ack, or return nothing")
	}
	if err == nil {
		r.prepared, err = r.frameOf(reply)
	}
	if err != nil {
		return invalidReply(err)
	}
	return nil
}

func (r *hl7Responder) frameOf(m hl7.Message) ([]byte, error) {
	return r.framing().wrapHL7(m, r.encoding)
}

func (r *hl7Responder) reply(o outcome) []byte {
	success := o.verdict == connector.Done
	if success && r.prepared != nil {
		return r.prepared
	}
	code, text := r.request.level(success), ""
	switch {
	case code == "":
		return nil
	case success:
		code += "A"
	default:
		var permanent bool
		if text, permanent = describeFailure(o); permanent || code == "C" {
			code += "E"
		} else {
			code += "R"
		}
	}
	ack, _ := r.header.Ack(code, text, time.Now()) // the code and the header are valid
	frame, err := r.frameOf(ack)
	if err != nil { // the character set lacks a character of the text or of the sender's own header
		ack, _ = r.header.Ack(code, asciiOnly(text), time.Now())
		if frame, err = r.frameOf(ack); err != nil {
			delete(ack.Segments[0].Fields, 18)
			frame, err = r.frameOf(ack)
		}
	}
	if err != nil {
		r.warn("cannot encode an acknowledgement", "error", err)
	}
	return frame
}

// describeFailure returns what a sender may know about a failure, and whether the message itself
// has caused it.
func describeFailure(o outcome) (text string, permanent bool) {
	var f connector.Failure
	if o.verdict != connector.Dead || json.Unmarshal(o.result, &f) != nil {
		return "the message cannot be accepted now; try again later", false
	}
	transient := f.Status == http.StatusRequestTimeout || f.Status == http.StatusTooEarly || f.Status == http.StatusTooManyRequests
	if transient || f.Status >= http.StatusInternalServerError || f.Code == service.CodeNotFound || f.Code == service.CodeDisabled {
		return "processing failed; reference " + f.CID, false
	}
	details, _ := f.Details.(map[string]any)
	if reason, _ := details["text"].(string); f.Code == service.CodeOutgoing && details["code"] == "AE" && reason != "" {
		f.Error = reason // the receiver's own
	}
	if len(f.Error) > maxAckText { // with ASCII dots, because that is HL7's default character set
		return textlimit.Prefix(f.Error, maxAckText-len("...")) + "...", true
	}
	return f.Error, true
}
