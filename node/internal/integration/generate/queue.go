package generate

import (
	"fmt"
	"maps"
	"slices"
	"strconv"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/pipeline"
	queues "signalbox.internal/node/internal/runtime/pipeline/target/queue"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// The settings with which a message waits for as long as a channel permits, instead of being overtaken.
const (
	longestWait  = "87600h"
	mostAttempts = 1000
)

// queue is the generated part of a target's queue.
type queue struct {
	at       string // of the target
	target   model.Target
	service  string
	constant string // exported for the service
	receiver *pipeline.Queue
	uses     []service.Use
}

// queueKind returns the key of a target that can have a queue, or "".
func queueKind(t model.Target) string {
	switch {
	case t.HL7 != nil:
		return "hl7"
	case t.HTTP != nil:
		return "http"
	case t.SOAP != nil:
		return "soap"
	}
	return ""
}

// queuedWriter is [generator.writer] for a target that may have a queue. The connection then belongs to the queue's
// service alone, because a service waits for the rate limits of all connections that it uses.
func (g *generator) queuedWriter(t *target) deferred[pipeline.Writer] {
	spec, earlier := t.Target, g.uses
	if !g.checkQueue(t.at, spec) {
		return g.writer(t)
	}
	g.uses = nil
	o := queues.Options{Name: model.QueueService(g.m.Name, spec), Kind: queueKind(spec), Writer: g.writer(t)()}
	g.queues = append(g.queues, queue{
		at: t.at, target: spec, service: o.Name, constant: g.queueConstant(spec), uses: g.uses,
		receiver: &pipeline.Queue{Name: o.Name, Kind: o.Kind, Writer: o.Writer, Stops: spec.OnReject == model.OnRejectStop},
	})
	g.uses = earlier
	g.dependOn(service.UseTopic, o.Name)
	return func() pipeline.Writer { return queues.New(o) }
}

// queueConstant returns an unused identifier for the queue of a target.
func (g *generator) queueConstant(t model.Target) string {
	name, count := camelCase(t.Name), 1
	for _, q := range g.queues {
		if camelCase(q.target.Name) == name {
			count++
		}
	}
	if count > 1 {
		name += "_" + strconv.Itoa(count)
	}
	return "queue" + name
}

// checkQueue reports whether a target has a valid queue.
func (g *generator) checkQueue(at string, t model.Target) bool {
	if !t.IsQueued() {
		g.onlyWith(at+".on_reject", t.OnReject != "", "queue")
		g.onlyWith(at+".queue_name", t.QueueName != "", "queue")
		g.onlyWith(at+".queue_channel", len(t.QueueChannel) > 0, "queue")
		g.warnOfMissingQueue(at, t)
		return false
	}
	before, service := g.errors, model.QueueService(g.m.Name, t)
	g.onlyWith(at+".queue", queueKind(t) == "", "hl7, http, soap")
	g.choice(at+".on_reject", t.OnReject, model.OnRejectContinue+", "+model.OnRejectStop)
	if t.Response != "" {
		g.fail(at+".queue", "queue_response")
	}
	if t.Unchanged && g.m.Source.Format == "bytes" {
		g.fail(at+".queue", "queue_bytes")
	}
	nameAt := at + ".name"
	if t.QueueName != "" {
		nameAt = at + ".queue_name"
	}
	switch {
	case odb.CheckName(g.m.Name) != nil: // reported for the name
		return false
	case t.QueueID() == "" || odb.CheckName(service) != nil:
		g.fail(nameAt, "queue_name")
	case service == ServiceName(g.m) || slices.ContainsFunc(g.queues, func(q queue) bool { return q.service == service }):
		g.fail(nameAt, "duplicate", "name", t.QueueID())
	}
	return g.errors == before
}

// warnOfMissingQueue reports an HL7 receiver that can stop another one. An explicit false is the user's choice.
func (g *generator) warnOfMissingQueue(at string, t model.Target) {
	isOtherReceiver := func(other model.Target) bool { return other.HL7 != nil && other.Name != t.Name }
	if t.HL7 != nil && t.Queue == nil && t.Response == "" && slices.ContainsFunc(g.m.Targets, isOtherReceiver) {
		g.warn(at+".queue", "queue_missing")
	}
}

// queueSettings returns, by dotted name, the settings of a queue's channel that its order depends on, and those that a
// model can override.
func queueSettings(service string) (fixed, defaults map[string]any) {
	fixed = map[string]any{"transport": odb.TransportTopic, "topic.name": service, "topic.partitions": 1, "service": service, "max_in_flight": 1, "pause_after": 1}
	defaults = map[string]any{"max_wait": longestWait, "attempts": mostAttempts, "max_body": "4MiB", "timeout": "1h"}
	return fixed, defaults
}

// addQueueDefaults makes a source that feeds queues retain its order while one of them is full.
func addQueueDefaults(defaults map[string]any, m model.Model) {
	senderWaits := among(transportOf(m.Source), "http, tcp") && m.Source.Channel["async"] != true
	if !senderWaits && slices.ContainsFunc(m.Targets, model.Target.IsQueued) {
		defaults["max_wait"], defaults["attempts"] = longestWait, mostAttempts
	}
}

// queueDefinitions returns the channels of the queues. It requires all targets.
func (g *generator) queueDefinitions() (channels []Definition) {
	for _, q := range g.queues {
		at, before := q.at+".queue_channel", g.errors
		d := Definition{Kind: "channel", Name: q.service, Spec: q.target.QueueChannel}
		fixed, defaults := queueSettings(q.service)
		for _, name := range slices.Sorted(maps.Keys(fixed)) {
			if setting(d.Spec, name) != nil {
				g.fail(at+"."+name, "queue_setting")
			}
			d.Spec = withSetting(d.Spec, name, fixed[name])
		}
		for name, value := range defaults {
			if setting(d.Spec, name) == nil {
				d.Spec = withSetting(d.Spec, name, value)
			}
		}
		if g.errors == before {
			g.checkSpec(at, d)
		}
		channels = append(channels, d)
	}
	for _, name := range []string{"max_in_flight", "topic.partitions"} {
		if value := setting(g.m.Source.Channel, name); len(channels) > 0 && value != nil && fmt.Sprint(value) != "1" {
			g.warn("source.channel."+name, "queue_order")
		}
	}
	return channels
}

// OwnQueueSettings returns the stored spec of a queue's channel without the generated settings, or nil if none remain.
func OwnQueueSettings(spec map[string]any) map[string]any {
	fixed, defaults := queueSettings("")
	for name := range fixed {
		spec = withSetting(spec, name, nil)
	}
	if spec = withoutDefaults(spec, odb.Fields(&odb.ChannelSpec{}), defaults); len(spec) == 0 {
		return nil
	}
	return spec
}
