package tcp

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/library/charset"
	"signalbox.internal/node/library/hl7"
	"signalbox.internal/node/library/ordered"
	"signalbox.internal/node/service"
	"signalbox.internal/odb/textlimit"
)

const (
	sendOp    = "tcp.send"
	requestOp = "tcp.request"
	hl7Op     = "tcp.hl7"
)

type messageArgs struct {
	connector.On
	Text   *string `json:"text" help:"Text to send in the connection's character set."`
	Base64 *string `json:"base64" help:"Bytes to send, encoded as base64."`
}

// Read implements [connector.Reader].
func (a *messageArgs) Read(operation string) error {
	if (a.Text == nil) == (a.Base64 == nil) {
		return connector.WrongArgs(operation, a.Connection, errors.New("exactly one of text and base64 is required"))
	}
	return nil
}

func (a *messageArgs) frame(operation string, l *link) (data []byte, err error) {
	if a.Text != nil {
		data, err = charset.Encode(l.Charset, []byte(*a.Text))
	} else {
		data, err = base64.StdEncoding.DecodeString(*a.Base64)
	}
	if err == nil {
		data, err = l.framing.wrap(data)
	}
	if err != nil {
		return nil, connector.WrongArgs(operation, a.Connection, err)
	}
	return data, nil
}

type sendResult struct{}

func send(ctx context.Context, l *link, _ *service.Call, a *messageArgs) (sendResult, error) {
	frame, err := a.frame(sendOp, l)
	if err != nil {
		return sendResult{}, err
	}
	return sendResult{}, l.send(ctx, frame)
}

func (l *link) send(ctx context.Context, frame []byte) error {
	return l.sends.Do(ctx, func(c *outbound) (bool, error) {
		c.discard()
		_, err := c.socket.Write(frame)
		return err == nil, err
	})
}

// exchange sends a frame and calls read for the reply. The connection is closed unless read
// reports it as clean, so that a late reply never reaches a later call.
func (l *link) exchange(ctx context.Context, frame []byte, read func(c *outbound) (clean bool, err error)) error {
	return l.requests.Do(ctx, func(c *outbound) (clean bool, err error) {
		if _, err = c.socket.Write(frame); err != nil {
			return false, err
		}
		if clean, err = read(c); clean {
			c.watch()
		}
		if _, responded := errors.AsType[*replyError](err); responded {
			return clean, connector.Rejected(l.host.Name(), err)
		}
		return clean, err
	})
}

type reply struct {
	Text   *string `json:"text,omitempty" help:"The reply, if the request was text."`
	Base64 *string `json:"base64,omitempty" help:"The reply, if the request was base64."`
}

func request(ctx context.Context, l *link, _ *service.Call, a *messageArgs) (out reply, err error) {
	frame, err := a.frame(requestOp, l)
	if err != nil {
		return out, err
	}
	err = l.exchange(ctx, frame, func(c *outbound) (bool, error) {
		data, err := c.receive()
		if err != nil {
			return false, err
		}
		if a.Text == nil {
			out.Base64 = new(base64.StdEncoding.EncodeToString(data))
		} else if data, err = charset.UTF8(l.Charset, data); err != nil {
			return false, &replyError{fmt.Errorf("the reply is not text: %w; check tcp.charset", err)}
		} else {
			out.Text = new(string(data))
		}
		return true, nil
	})
	return out, err
}

type hl7Args struct {
	connector.On
	Message json.RawMessage `json:"message" required:"true" help:"The message, parsed or as text. MSH-10 must identify it."`

	message hl7.Message
}

// Read implements [connector.Reader].
func (a *hl7Args) Read(operation string) (err error) {
	if text, isText := ordered.Text(a.Message); isText {
		a.message, err = hl7.Parse(text)
	} else if a.Message == nil {
		err = errors.New("message is required")
	} else {
		err = a.message.UnmarshalJSON(a.Message)
	}
	if err == nil && textAt(a.message, "MSH-10") == "" {
		err = errors.New("MSH-10 is empty; set a control ID, by which the acknowledgement is matched")
	}
	if err != nil {
		return connector.WrongArgs(operation, a.Connection, err)
	}
	return nil
}

type acknowledgement struct {
	Code  string       `json:"code" help:"MSA-1, which is AA or CA. It is empty if the message requests no acknowledgement."`
	Text  string       `json:"text" help:"MSA-3."`
	Reply *hl7.Message `json:"reply,omitempty" help:"The parsed reply, such as the result of a query."`
}

func sendHL7(ctx context.Context, l *link, _ *service.Call, a *hl7Args) (out acknowledgement, err error) {
	frame, err := a.message.Encode(l.Charset)
	if err == nil {
		frame, err = l.framing.wrap(frame)
	}
	wanted := ackRequestOf(a.message, l.AckMode)
	if err == nil && wanted.level(true) == "" && wanted.level(false) != "" {
		err = errors.New("MSH-15 and MSH-16 request an acknowledgement only after an error, so success cannot be confirmed; use AL or NE, or set tcp.ack_mode=original")
	}
	if err != nil {
		return out, connector.WrongArgs(hl7Op, a.Connection, err)
	}
	if wanted.level(true) == "" {
		return out, l.send(ctx, frame)
	}
	err = l.exchange(ctx, frame, func(c *outbound) (bool, error) {
		m, err := l.awaitAck(c, a.message)
		if err != nil {
			return false, err
		}
		out = acknowledgement{textAt(m, "MSA-1"), textAt(m, "MSA-3"), &m}
		if out.Code != "AA" && out.Code != "CA" {
			return false, l.negative(out)
		}
		// After CA, an application acknowledgement with the same MSA-2 can follow.
		return out.Code == "AA" || slices.Contains([]string{"", "NE"}, textAt(a.message, "MSH-16")), nil
	})
	return out, err
}

// awaitAck returns the first reply that refers to the message, and skips those for others.
func (l *link) awaitAck(c *outbound, sent hl7.Message) (hl7.Message, error) {
	id, skipped := textAt(sent, "MSH-10"), ""
	for {
		data, err := c.receive()
		if _, responded := errors.AsType[*replyError](err); err != nil && !responded && skipped != "" {
			err = &replyError{fmt.Errorf("the server acknowledged %s in MSA-2, but not the control ID %q", skipped, id)}
		}
		if err != nil {
			return hl7.Message{}, err
		}
		m, err := hl7.Decode(data, l.Charset)
		if err != nil {
			return m, &replyError{fmt.Errorf("the reply is not valid HL7: %w", err)}
		}
		code, acknowledged := textAt(m, "MSA-1"), textAt(m, "MSA-2")
		switch {
		case code == "":
			return m, &replyError{errors.New("the reply has no acknowledgement code in MSA-1")}
		case acknowledged == id, acknowledged == "" && code != "AA" && code != "CA": // the server could not read the ID
			return m, nil
		}
		skipped = fmt.Sprintf("%.40q", acknowledged)
	}
}

// negative returns the error for a negative acknowledgement.
func (l *link) negative(ack acknowledgement) error {
	for _, path := range []string{"ERR-8", "ERR-3.2", "ERR-1.4.2"} {
		if ack.Text == "" {
			ack.Text = textAt(*ack.Reply, path)
		}
	}
	ack.Code, ack.Text = textlimit.Bytes(ack.Code, 10), textlimit.Bytes(ack.Text, 500)
	seen := connector.Rejected(l.host.Name(), fmt.Errorf("the server did not accept the message: %s %q", ack.Code, ack.Text))
	seen.Err.Details = map[string]any{"connection": l.host.Name(), "sent": true, "code": ack.Code, "text": ack.Text}
	return seen
}
