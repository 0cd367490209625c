package tcp

import (
	"encoding/base64"
	"errors"
	"net/http"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/library/charset"
	"signalbox.internal/node/library/ordered"
	"signalbox.internal/node/service"
)

// responder builds the reply to one message.
type responder interface {
	// prepare converts the result of the service. If that fails, so does the message.
	prepare(result []byte) *service.Error
	// reply returns the frame to send, or nil.
	reply(o outcome) []byte
	// reportsFailure reports whether the sender learns that the message has failed.
	reportsFailure() bool
	// confirmsSuccess reports whether the sender is known to wait for a reply, so that it repeats
	// the message if there is none.
	confirmsSuccess() bool
}

func invalidReply(err error) *service.Error {
	return service.Errorf(http.StatusInternalServerError, service.CodeOutput, "the service's result cannot be sent as the reply: %v", err)
}

// textFrame returns the frame of a text in the channel's character set; nil if the text is empty.
func (s *channelSettings) textFrame(text string) ([]byte, error) {
	data, err := charset.Encode(s.Charset, []byte(text))
	if text == "" || err != nil {
		return nil, err
	}
	return s.framing().wrap(data)
}

// plainResponder replies with the service's result, or with the channel's ack or nack.
type plainResponder struct {
	*source
	prepared []byte
}

func (r *plainResponder) reportsFailure() bool { return r.Nack != "" }

func (r *plainResponder) confirmsSuccess() bool { return r.Ack != "" }

func (r *plainResponder) prepare(result []byte) *service.Error {
	var err error
	switch text, isText := ordered.Text(result); {
	case len(result) == 0 || string(result) == "null":
	case r.spec.Body == bodyBinary:
		data, invalid := base64.StdEncoding.DecodeString(text)
		if !isText || invalid != nil {
			return invalidReply(errors.New("with body=binary, it must be a base64 string"))
		}
		r.prepared, err = r.framing().wrap(data)
	case isText && r.spec.Body != bodyJSON:
		r.prepared, err = r.textFrame(text)
	default:
		r.prepared, err = r.textFrame(string(result))
	}
	if err != nil {
		return invalidReply(err)
	}
	return nil
}

func (r *plainResponder) reply(o outcome) []byte {
	text := r.Nack
	if o.verdict == connector.Done {
		if r.prepared != nil {
			return r.prepared
		}
		text = r.Ack
	}
	frame, _ := r.textFrame(text) // validated with the definition
	return frame
}
