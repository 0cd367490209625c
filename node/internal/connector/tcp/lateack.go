package tcp

import (
	"cmp"
	"encoding/json"
	"fmt"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/library/hl7"
	"signalbox.internal/node/service"
	"signalbox.internal/node/trace"
)

// sender is what the failed message of a late rejection shows of the call that has sent it.
type sender struct {
	cid, service string
	channel      string // whose rules for content apply
	keys         []trace.Key
}

// senderOf omits the business keys, which are read only for a message that is accepted with CA.
func senderOf(call *service.Call) sender {
	s := sender{cid: call.CID, service: cmp.Or(call.Root(), call).Service}
	if e := call.Exchange; e != nil {
		s.channel = cmp.Or(e.StartedBy, e.Channel)
	}
	return s
}

// settleLate handles a reply that concerns an earlier message, and reports whether it does. current is the
// control ID for which a call waits, if there is one.
func (c *outbound) settleLate(reply hl7.Message, current string) (late bool) {
	code, id := textAt(reply, "MSA-1"), textAt(reply, "MSA-2")
	var m acceptedMessage
	switch {
	case code == "" || id != "" && id == current:
		return false
	case code == "CA":
		return c.accepted.has(id)
	case id != "":
		m, late = c.accepted.take(id)
	case code == "AE" || code == "AR": // the first reply to the current message would be CE or CR
		m, late = c.accepted.takeUnnamed(current)
	}
	if !late {
		return false
	}
	if code != "AA" {
		c.link.reportLateRejection(m, reply)
	}
	c.confirm(reply)
	return true
}

// confirm sends CA for an application acknowledgement that requests it.
func (c *outbound) confirm(reply hl7.Message) {
	if ackRequestOf(reply, "").level(true) != "C" {
		return
	}
	confirmation, _ := reply.Ack("CA", "", time.Now()) // the code and the header are valid
	if frame, err := c.link.framing.wrapHL7(confirmation, c.link.Charset); err == nil {
		_, _ = c.socket.Write(frame) // a failure does not change the message's outcome
	}
}

// reportLateRejection lists a failed message. It has the HL7 message as its input, so that a resend repeats nothing else.
func (l *link) reportLateRejection(m acceptedMessage, reply hl7.Message) {
	code := textAt(reply, "MSA-1")
	l.host.Log().Warn("HL7 message rejected after it was accepted", "cid", m.sender.cid, "code", code)
	e := l.tracer.Begin(m.sender.cid, time.Now())
	if e == nil {
		return
	}
	defer l.tracer.End(e)
	subject := "an earlier message, whose control ID it does not name"
	if m.controlID != "" {
		subject = fmt.Sprintf("the message %.40q", m.controlID)
	}
	e.Transport, e.Source = connector.TransportLateAck, l.host.Name()
	e.Service, e.StartedBy = m.sender.service, m.sender.channel
	e.Fault = service.AsError(l.rejection("after CA, the server rejected "+subject, acknowledgement{code, textAt(reply, "MSA-3"), &reply})).Fault()
	e.Status, e.Input = e.Fault.Status, m.input()
	e.Track(m.sender.keys...)
	e.End(e.BeginOperation(trace.Root, l.host.Name(), hl7Op), e.Fault)
}

// input returns the parsed message, so that the message log can redact its fields.
func (m acceptedMessage) input() json.RawMessage {
	if m.content == nil {
		return nil
	}
	parsed, _ := readMessage(m.content) // it was sent
	input, _ := parsed.MarshalJSON()
	return input
}
