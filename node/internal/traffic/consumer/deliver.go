package consumer

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/payload"
	"signalbox.internal/node/service"
	"signalbox.internal/node/trace"
)

// longestPause is the longest wait between two attempts.
const longestPause = 5 * time.Minute

// deliver calls the service with a message until it is settled. The error is that of the
// settling.
func (f *feed) deliver(ctx, calls context.Context, d *connector.Delivery) error {
	spec := f.channel.S
	cid := trace.NewCID()
	message := &service.Message{ID: d.ID, Source: f.channel.Name, Time: time.Now(), Meta: d.Meta}
	pause, attempt := spec.Backoff.Std(), max(d.Attempt, 1)
	defer f.waits(d.ID, nil)
	if d.Redelivered {
		defer f.deadChanged()
	}
	for repeated := d.Redelivered; ; repeated = true {
		release, err := f.m.hold(ctx, len(d.Body))
		if err != nil {
			return f.settled(ctx, d, connector.Returned, nil)
		}
		message.Attempt = attempt
		_, deployed := f.m.cfg.Services.Get(spec.Service)
		noted := f.m.cfg.Tracer.Begin(cid, time.Now())
		answer, fault := f.attempt(calls, &service.Call{CID: cid, Service: spec.Service, Channel: spec.Transport, Message: message, Exchange: noted}, d)
		release()
		if fault == nil {
			f.record(noted, repeated, false)
			return f.settled(ctx, d, connector.Done, answer)
		}
		if calls.Err() != nil { // the node stops: the service did not fail
			f.record(noted, repeated, true)
			return f.settled(ctx, d, connector.Returned, nil)
		}
		next := judge(fault, deployed)
		if next == give || next == again && attempt >= spec.Attempts {
			done := f.burying(d.ID)
			f.record(noted, repeated, false)
			err := f.bury(ctx, d, cid, fault, attempt)
			done()
			return err
		}
		f.record(noted, repeated, true)
		f.log.Warn("message failed; will retry", "message", d.ID, "cid", cid, "attempt", attempt, "error", fault)
		if next == again {
			attempt++
		} else {
			f.waits(d.ID, fault)
			pause = min(pause, longestWait) // somebody is about to mend it
		}
		if !sleep(ctx, cmp.Or(asked(fault), pause)) {
			return f.settled(ctx, d, connector.Returned, nil)
		}
		pause = min(2*pause, longestPause)
	}
}

// record ends the exchange of an attempt.
func (f *feed) record(e *trace.Exchange, redelivered, retrying bool) {
	if e != nil {
		e.Redelivered, e.Retrying = redelivered, retrying
		f.m.cfg.Tracer.End(e)
	}
}

// attempt calls the service with a message once, if it is one that the channel takes.
func (f *feed) attempt(ctx context.Context, c *service.Call, d *connector.Delivery) (answer []byte, fault *service.Error) {
	noted := c.Exchange
	if noted != nil {
		noted.Transport, noted.Channel, noted.Source, noted.Attempt, noted.In = c.Channel, f.channel.Name, d.ID, c.Message.Attempt, int64(len(d.Body))
		noted.Call = c
	}
	span := noted.Begin(trace.Root, trace.Input, "")
	c.Input, fault = f.input(d, c.Service) // each time: another version of the service may take another one
	noted.End(span, fault.Fault())
	if fault == nil {
		return f.call(ctx, c)
	}
	if noted != nil {
		noted.Fault, noted.Status = fault.Fault(), fault.HTTPStatus()
		noted.Input, noted.InputType = d.Body, cmp.Or(d.Type, "application/octet-stream")
	}
	return nil, fault
}

// input makes the service's input of a message, as an HTTP channel would of a body.
func (f *feed) input(d *connector.Delivery, serviceName string) ([]byte, *service.Error) {
	setting := f.channel.S.Body
	if d.Fault != nil || setting == payload.None {
		return nil, d.Fault
	}
	m := payload.Media{Kind: setting}
	if d.Type != "" {
		if m = payload.MediaOf(d.Type, setting); m.Kind == "" {
			return nil, service.Errorf(http.StatusUnsupportedMediaType, "unsupported_media_type", "the channel does not accept %s; check its body setting", d.Type)
		}
	}
	if len(d.Body) == 0 && m.Kind != payload.Text && m.Kind != payload.Binary {
		return nil, nil
	}
	info, _ := f.m.cfg.Services.Get(serviceName)
	input, err := f.rules.Input(d.Body, m, info.Input, nil)
	if e, ok := errors.AsType[*service.Error](err); ok {
		return nil, e
	}
	if errors.Is(err, payload.ErrTooLarge) {
		return nil, service.Errorf(http.StatusRequestEntityTooLarge, service.CodeTooLarge, "%v", err)
	}
	if err != nil {
		return nil, service.Errorf(http.StatusBadRequest, "invalid_body", "%v", err)
	}
	return input, nil
}

// call calls the service once.
func (f *feed) call(ctx context.Context, c *service.Call) ([]byte, *service.Error) {
	c.Deadline = time.Now().Add(f.channel.S.Timeout.Std())
	start, status := time.Now(), http.StatusOK
	f.m.calls.Add(1)
	defer f.m.calls.Add(-1)
	f.m.cfg.Observer.ChannelStart(f.channel.Name)
	answer, err := f.m.cfg.Invoker.Invoke(ctx, c)
	var fault *service.Error
	if err != nil {
		fault = service.AsError(err)
	} else {
		fault = errorStatus(c)
	}
	if fault != nil {
		status = fault.HTTPStatus()
	}
	f.m.cfg.Observer.ChannelEnd(f.channel.Name, status, time.Since(start), int64(len(c.Input)), int64(len(answer)))
	return answer, fault
}

// errorStatus returns the error status that a service set without failing. A source has no
// caller who would see it, so it fails the attempt.
func errorStatus(c *service.Call) *service.Error {
	if c.Reply.Status < http.StatusBadRequest {
		return nil
	}
	fault := service.Errorf(c.Reply.Status, "error_status", "the service responded with status %d", c.Reply.Status)
	if c.Exchange != nil {
		c.Exchange.Fault = fault.Fault()
	}
	return fault
}

// settled tells the source what became of a message. It does so also when the node stops.
func (f *feed) settled(ctx context.Context, d *connector.Delivery, v connector.Verdict, reply []byte) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), f.channel.S.Timeout.Std())
	defer cancel()
	if err := d.Settle(ctx, v, reply); err != nil {
		return fmt.Errorf("settle the message %s: %w", d.ID, err)
	}
	return nil
}

// bury settles a message that no attempt can help.
func (f *feed) bury(ctx context.Context, d *connector.Delivery, cid string, fault *service.Error, attempts int) error {
	f.log.Error("message failed permanently", "message", d.ID, "cid", cid, "attempts", attempts, "error", fault)
	why := connector.Failure{
		ID: d.ID, Message: d.ID, CID: cid, At: time.Now().UTC(), Node: f.m.cfg.Node, Channel: f.channel.Name, Service: f.channel.S.Service,
		Attempts: attempts, Status: fault.HTTPStatus(), Code: fault.Code, Error: fault.Message, Details: fault.Details, Type: d.Type, Meta: d.Meta,
	}
	text, err := json.MarshalIndent(why, "", "  ")
	if err != nil { // the details are the service's own
		why.Details = nil
		text, _ = json.MarshalIndent(why, "", "  ")
	}
	if err := f.settled(ctx, d, connector.Dead, append(text, '\n')); err != nil {
		return err
	}
	f.deadChanged()
	return nil
}

// waits notes that a message waits for what its service lacks; nil: it does not.
func (f *feed) waits(message string, lack *service.Error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	delete(f.waiting, message)
	if lack != nil {
		f.waiting[message] = lack.Message
	}
}

// verdict is what an error of a call means for its message.
type verdict int

const (
	again verdict = iota // the service failed: another attempt may help
	wait                 // the service cannot be called now: the message is not at fault
	give                 // the service refuses it, and will the next time
)

// judge classifies the error of a call; deployed is whether the channel's own service existed.
func judge(e *service.Error, deployed bool) verdict {
	if e.Code == service.CodeNotFound && deployed {
		return again // a nested call: the name may come from this message, so waiting could block the channel forever
	}
	switch e.Code {
	case service.CodeBusy, service.CodeDisabled, service.CodeNotFound:
		return wait
	}
	switch status := e.HTTPStatus(); {
	case status == http.StatusRequestTimeout, status == http.StatusTooEarly, status == http.StatusTooManyRequests, status >= 500:
		return again
	}
	return give
}

// asked is the pause that an error asks for; 0 when it asks for none.
func asked(e *service.Error) time.Duration {
	text, err := json.Marshal(e.Details)
	var details struct {
		RetryAfter float64 `json:"retry_after_ms"`
	}
	if err != nil || json.Unmarshal(text, &details) != nil {
		return 0
	}
	return min(time.Duration(details.RetryAfter*float64(time.Millisecond)), longestPause)
}
