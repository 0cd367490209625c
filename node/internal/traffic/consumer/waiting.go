package consumer

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/service"
	"signalbox.internal/odb/backoff"
)

// suspectedOutages returns those outages recorded during a service call that may have caused its error,
// callErr. If callErr names a connection, the outages of other connections are omitted.
func suspectedOutages(recorded []service.Outage, callErr *service.Error) []service.Outage {
	var details struct{ Connection string }
	if text, err := json.Marshal(callErr.Details); err != nil || json.Unmarshal(text, &details) != nil || details.Connection == "" {
		return recorded
	}
	named := slices.DeleteFunc(recorded, func(o service.Outage) bool { return o.Connection != details.Connection })
	if len(named) == 0 && callErr.Code == service.CodeOutDown {
		cause := *callErr // the service wrote the message, which must not become the channel's reason
		cause.Message = fmt.Sprintf("the service reports that the outgoing connection %s is down", details.Connection)
		return []service.Outage{{Connection: details.Connection, Err: &cause}}
	}
	return named
}

// unavailableReason returns the status text that says why the service cannot be called. Users with the viewer
// role can read it, so if the service's code ran, the text has only the error code: the error message could
// contain message data.
func (p *processor) unavailableReason() string {
	if p.serviceRan {
		return fmt.Sprintf("service %s has failed with the code %s", p.channel.S.Service, p.callErr.Code)
	}
	return p.callErr.Message
}

// remainingWait returns how much longer the message may wait for an outage to end, which is the channel's
// max_wait minus the message's age.
func (p *processor) remainingWait() time.Duration {
	if p.delivery.WaitsForever && p.channel.S.MaxWait > 0 {
		return 365 * 24 * time.Hour // renewed with each attempt
	}
	created := p.delivery.Time
	if created.IsZero() || created.After(p.delivery.fetchedAt) {
		created = p.delivery.fetchedAt
	}
	return p.channel.S.MaxWait.Std() - p.m.ageSinceResume(p.channel.ID, time.Since(latest(created, p.progressedAt)))
}

// mayWaitForOutage reports whether the message may wait for an outage to end instead of using up its attempts.
// Messages older than max_wait may not, nor may files, unless their service stores its progress.
func (p *processor) mayWaitForOutage() bool {
	return (!p.isFile() || p.resumable.Resumes()) && p.remainingWait() > 0
}

// waitForOutage waits if the last attempt failed because an outgoing connection is down or publishing to topics
// fails, and reports whether it waited. Such an attempt does not count toward the channel's attempts setting.
func (p *processor) waitForOutage(ctx context.Context) bool {
	if !p.mayWaitForOutage() {
		return false
	}
	if p.falseAlarms >= 2 && !slices.ContainsFunc(p.outages, p.waitsForGateway) { // the connection fails its pings, but works for other messages
		p.falseAlarms--
		return false
	}
	for _, suspect := range p.outages {
		if p.confirmOutage(ctx, suspect) {
			o := p.outage
			p.reportWaiting(o.reason(suspect), suspect, o)
			if p.sleep(ctx, p.remainingWait(), o.ended, o.retryOne) && closed(o.ended) && o.falseAlarm {
				p.falseAlarms++
			}
			return true
		}
		unsent := suspect.Err.Code == service.CodeOutDown // so the message is not the cause
		if (unsent || p.waitsForGateway(suspect)) && !p.interrupted(ctx) {
			p.reportWaiting(suspect.Err.Message, suspect, nil)
			p.breakerWaits++
			pause := backoff.Policy{First: minRetryWait, Max: maxRetryWait}.Delay(p.breakerWaits - 1)
			if requested := retryAfter(suspect.Err, maxBackoff); requested > 0 {
				pause = requested
			}
			p.sleep(ctx, min(pause, p.remainingWait()), nil, nil)
			return true
		}
	}
	return p.retryUnsent(ctx)
}

// waitsForGateway reports whether a reading in a disk buffer got the status 502, 503 or 504. It waits even if
// the ping succeeds, because a proxy can respond to that itself, and the whole backlog would become dead letters.
func (p *processor) waitsForGateway(o service.Outage) bool {
	details, _ := o.Err.Details.(map[string]any)
	status, _ := details["status"].(int)
	return p.delivery.WaitsForever && status >= http.StatusBadGateway && status <= http.StatusGatewayTimeout
}

// retryUnsent reports whether to repeat an attempt whose request was never sent, although the ping has succeeded:
// the outage ended between the two. It allows one repetition per attempt, because a ping can be wrong.
func (p *processor) retryUnsent(ctx context.Context) bool {
	if p.repeatedAttempt == p.message.Attempt || p.interrupted(ctx) || !slices.ContainsFunc(p.outages, isUnsent) {
		return false
	}
	p.repeatedAttempt = p.message.Attempt
	if !p.markedWaiting {
		p.endTrace(p.lastTrace, p.redelivered, true)
	}
	return true
}

func isUnsent(o service.Outage) bool {
	details, _ := o.Err.Details.(map[string]any)
	sent, known := details["sent"].(bool)
	return known && !sent
}

// reportWaiting marks the message as waiting for an outage to end. It writes the failed attempt to the message
// log only if the message was not waiting already.
func (p *processor) reportWaiting(reason string, suspect service.Outage, confirmed *outage) {
	if !p.markedWaiting {
		p.endTrace(p.lastTrace, p.redelivered, true)
	}
	isTopic, cause := suspect.Connection == "", outageCause(suspect, confirmed)
	if p.delivery.WaitsForever {
		p.markWaiting(reason+"; they stay in the disk buffer", cause, isTopic)
		return
	}
	p.markWaiting(fmt.Sprintf("%s; they use no attempts until they are %s old (max_wait)", reason, p.channel.S.MaxWait), cause, isTopic)
}

// confirmOutage reports whether the suspected connection or unit is down, and if so sets p.outage. An empty
// name refers to the topics that the channel publishes to.
func (p *processor) confirmOutage(ctx context.Context, suspect service.Outage) bool {
	key := outageKey{connection: suspect.Connection}
	key.unit, key.isUnit = connector.SuspectedUnit(suspect.Err)
	if key.connection == "" {
		key.channel = p.channel.Name // channels publish to different topics
	}
	if o := p.outage; o != nil && o.key == key && !closed(o.ended) {
		return true
	}
	for range 2 { // a check that was already running may have started before the failure
		p.leaveOutage()
		o, first := p.m.joinOutage(ctx, key)
		p.outage = o
		if !closed(o.confirmed) && !p.sleep(ctx, p.remainingWait(), o.confirmed, o.ended) {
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

// recordSuccess clears the message's waiting state after a successful call. If the message was waiting because
// publishing to topics failed, it also ends that outage, because topics have no health check.
func (p *processor) recordSuccess() {
	if o := p.outage; o != nil && o.key.connection == "" {
		o.stop()
	}
	p.clearWaiting()
}

func (p *processor) leaveOutage() {
	if p.outage != nil {
		p.m.outages.leave(p.outage)
		p.outage = nil
	}
}
