package consumer

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/service"
	"signalbox.internal/node/trace"
)

// longestPause is the longest wait between two attempts.
const longestPause = 5 * time.Minute

// deliver calls the service with a message until it is settled. The error is that of the
// settling.
func (f *feed) deliver(ctx, calls context.Context, d *connector.Delivery) error {
	if d.Redelivered {
		defer f.deadChanged()
	}
	p := &process{
		feed: f, delivery: d, work: f.workOf(d), cid: trace.NewCID(), repeated: d.Redelivered,
		message: service.Message{ID: d.ID, Source: f.channel.Name, Time: time.Now(), Meta: d.Meta, Attempt: max(d.Attempt, 1)},
	}
	verdict := p.complete(ctx, calls)
	for verdict == connector.Done && p.more {
		p.message.Attempt = 1
		verdict = p.complete(ctx, calls)
	}
	p.work.close()
	if verdict != connector.Dead {
		return f.settled(ctx, d, verdict, p.answer)
	}
	defer f.burying(d.ID)()
	f.record(p.noted, p.repeated, false)
	return f.bury(ctx, d, p.cid, p.fault, p.message.Attempt)
}

// process is the state of one delivery.
type process struct {
	*feed
	delivery *connector.Delivery
	work     work
	cid      string
	message  service.Message
	repeated bool // an earlier attempt at the message has failed

	noted  *trace.Exchange // of the last attempt
	answer []byte
	fault  *service.Error
	more   bool // another call follows the one that succeeded
}

// complete retries the current call until it has a verdict. It records every attempt but the
// last one of a dead message.
func (p *process) complete(ctx, calls context.Context) connector.Verdict {
	spec := p.channel.S
	defer p.waits(p.delivery.ID, nil)
	p.answer, p.more = nil, false
	for pause := spec.Backoff.Std(); ; pause, p.repeated = min(2*pause, longestPause), true {
		_, deployed := p.m.cfg.Services.Get(spec.Service)
		size, ok := p.work.ready(ctx, spec.Service)
		if !ok {
			return connector.Done
		}
		release, err := p.m.hold(ctx, size)
		if err != nil {
			return connector.Returned
		}
		p.attempt(calls)
		release()
		if p.fault == nil {
			p.more = p.work.advance()
			p.record(p.noted, p.repeated, false)
			return connector.Done
		}
		if calls.Err() != nil { // the node stops: the service did not fail
			p.record(p.noted, p.repeated, true)
			return connector.Returned
		}
		next := judge(p.fault, deployed)
		if next == give || next == again && p.message.Attempt >= spec.Attempts {
			return connector.Dead
		}
		p.record(p.noted, p.repeated, true)
		p.log.Warn("message failed; will retry", "message", p.delivery.ID, "cid", p.cid, "attempt", p.message.Attempt, "error", p.fault)
		if next == again {
			p.message.Attempt++
		} else {
			p.waits(p.delivery.ID, p.fault)
			pause = min(pause, longestWait) // an operator is about to fix it
		}
		if !sleep(ctx, cmp.Or(asked(p.fault), pause)) {
			return connector.Returned
		}
	}
}

// record ends the exchange of an attempt.
func (f *feed) record(e *trace.Exchange, redelivered, retrying bool) {
	if e != nil {
		e.Redelivered, e.Retrying = redelivered, retrying
		f.m.cfg.Tracer.End(e)
	}
}

// attempt makes the current call once, if its input can be read.
func (p *process) attempt(ctx context.Context) {
	d, spec, noted := p.delivery, p.channel.S, p.m.cfg.Tracer.Begin(p.cid, time.Now())
	c := &service.Call{CID: p.cid, Service: spec.Service, Channel: spec.Transport, Message: new(p.message), Exchange: noted}
	defer closeBlobs(c)
	if p.noted = noted; noted != nil {
		noted.Transport, noted.Channel, noted.Source, noted.Attempt, noted.In = c.Channel, p.channel.Name, d.ID, c.Message.Attempt, sizeOf(d)
		noted.Call = c
	}
	span := noted.Begin(trace.Root, trace.Input, "")
	p.fault = p.work.fill(ctx, c)
	noted.End(span, p.fault.Fault())
	if p.fault == nil {
		p.answer, p.fault = p.call(ctx, c)
	} else {
		p.m.cfg.Observer.ChannelStart(p.channel.Name)
		p.m.cfg.Observer.ChannelEnd(p.channel.Name, p.fault.HTTPStatus(), 0, sizeOf(d), 0)
		if noted != nil {
			noted.Fault, noted.Status = p.fault.Fault(), p.fault.HTTPStatus()
			noted.Input, noted.InputType = d.Body, cmp.Or(d.Type, "application/octet-stream")
		}
	}
	if p.fault == nil {
		return
	}
	located := p.work.locate(p.fault)
	if noted != nil && c.Message.Batch != nil {
		noted.Fault.Message = located.Fault().Message
	}
	p.fault = located
}

func sizeOf(d *connector.Delivery) int64 {
	if d.Stream != nil {
		return d.Stream.Size
	}
	return int64(len(d.Body))
}

func closeBlobs(c *service.Call) {
	if c.Blobs != nil {
		c.Blobs.Close()
		c.Blobs = nil
	}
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
