package messagelog

import (
	"slices"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/odb"
)

// specWithInherited returns a channel's spec. The queue of an integration's target also gets the message settings of
// the channels that feed it. If any field is redacted, it stores no content, because the mapping renames fields.
func specWithInherited(snap *odb.Snapshot, spec *odb.ChannelSpec) *odb.ChannelSpec {
	if model.QueueOf(spec) == "" {
		return spec
	}
	queue := *spec
	own := &queue.Messages
	redacts := len(odb.MonitoringOf(snap).Messages.Redact) > 0
	for _, source := range odb.Each[*odb.ChannelSpec](snap) {
		if model.QueueOf(source.S) != "" || !callsPackage(snap, source.S, packageOf(snap, spec.Service)) {
			continue
		}
		from := source.S.Messages
		own.Keep, own.Content = inherited(own.Keep, from.Keep), inherited(own.Content, from.Content)
		own.Redact = slices.Concat(own.Redact, from.Redact)
		redacts = redacts || len(from.Redact) > 0
	}
	if redacts {
		own.Content = keepNone
	}
	return &queue
}

// inherited returns the source's setting if the queue has none, or if the source stores nothing.
func inherited(own, source string) string {
	if own == "" || own == inheritSetting || source == keepNone {
		return source
	}
	return own
}

func callsPackage(snap *odb.Snapshot, channel *odb.ChannelSpec, name string) bool {
	return slices.ContainsFunc(channel.Services(), func(service string) bool { return packageOf(snap, service) == name })
}

func packageOf(snap *odb.Snapshot, name string) string {
	if service, ok := odb.Find[*odb.ServiceSpec](snap, "service", name); ok {
		return service.Package
	}
	return "service/" + name // no package has such a name
}
