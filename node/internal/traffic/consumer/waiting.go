package consumer

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"signalbox.internal/node/service"
)

// suspects returns the outages that can explain the error of a call. An error that names a
// connection clears the others.
func suspects(noted []service.Outage, fault *service.Error) []service.Outage {
	var details struct{ Connection string }
	if text, err := json.Marshal(fault.Details); err != nil || json.Unmarshal(text, &details) != nil || details.Connection == "" {
		return noted
	}
	named := slices.DeleteFunc(noted, func(o service.Outage) bool { return o.Connection != details.Connection })
	if len(named) == 0 && fault.Code == service.CodeOutDown {
		return []service.Outage{{Connection: details.Connection, Err: fault}}
	}
	return named
}

// patience returns how much longer the message may wait for an outage.
func (p *process) patience() time.Duration {
	born := p.delivery.Time
	if born.IsZero() || born.After(p.delivery.taken) {
		born = p.delivery.taken
	}
	return p.channel.S.MaxWait.Std() - time.Since(born)
}

func (p *process) mayWait() bool { return !p.isFile() && p.patience() > 0 }

// outwait waits if an outage explains the failed attempt, and reports whether it did. The
// attempt then does not count.
func (p *process) outwait(ctx context.Context) bool {
	if !p.mayWait() {
		return false
	}
	if p.doubts >= 2 { // the connection fails its pings, but works for other messages
		p.doubts--
		return false
	}
	for _, suspect := range p.outages {
		if p.confirm(ctx, suspect.Connection) {
			o := p.outage
			p.stall(o.reason(suspect))
			if p.pause(ctx, p.patience(), o.over, o.trial) && closed(o.over) && o.doubtful {
				p.doubts++
			}
			return true
		}
		if suspect.Err.Code == service.CodeOutDown && !p.interrupted(ctx) { // nothing was sent, so the message is not the cause
			p.stall(suspect.Err.Message)
			p.refused++
			pause := min(firstWait<<min(p.refused-1, 8), longestWait)
			if requested := asked(suspect.Err); requested > 0 {
				pause = requested
			}
			p.pause(ctx, min(pause, p.patience()), nil, nil)
			return true
		}
	}
	return false
}

// stall reports a waiting message. Only the attempt that starts the wait reaches the message log.
func (p *process) stall(cause string) {
	if !p.blocked {
		p.record(p.noted, p.repeated, true)
	}
	p.block(fmt.Sprintf("%s; they use no attempts until they are %s old (max_wait)", cause, p.channel.S.MaxWait))
}

// confirm reports whether a connection is down; "" stands for the topics. If so, p.outage is set.
func (p *process) confirm(ctx context.Context, connection string) bool {
	key := outageKey{connection: connection}
	if connection == "" {
		key.channel = p.channel.Name // channels publish to different topics
	}
	if o := p.outage; o != nil && o.key == key && !closed(o.over) {
		return true
	}
	for range 2 { // a check that was already running may have started before the failure
		p.leaveOutage()
		o, first := p.m.joinOutage(ctx, key)
		p.outage = o
		if !closed(o.confirmed) && !p.pause(ctx, p.patience(), o.confirmed, o.over) {
			break
		}
		if closed(o.confirmed) {
			return true
		}
		if first {
			break
		}
	}
	p.leaveOutage()
	return false
}

// succeeded ends an outage of the topics, which only a successful call can reveal.
func (p *process) succeeded() {
	if o := p.outage; o != nil && o.key.connection == "" {
		o.stop()
	}
	p.resume()
}

func (p *process) leaveOutage() {
	if p.outage != nil {
		p.m.outages.leave(p.outage)
		p.outage = nil
	}
}
