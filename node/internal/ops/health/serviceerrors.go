package health

import (
	"slices"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/odb"
)

// Withheld replaces a detail that may contain message content.
const Withheld = "the error is omitted because it may contain message content; operators can read it with signalbox messages --failed"

// QuotesService reports whether the detail of a condition's findings is an error that a service
// raised. Such free text can contain any value of a message.
func QuotesService(condition string) bool {
	return condition == healthapi.ConditionErrorRate || condition == healthapi.ConditionJobFailed || condition == healthapi.ConditionUnresolved
}

// RestrictedDetail returns the detail and cause of a finding or an alert for a caller who may not read the message log.
func RestrictedDetail(condition, detail string, cause *base.Cause) (string, *base.Cause) {
	if detail != "" && QuotesService(condition) {
		return Withheld, base.NewCause(base.CauseErrorWithheld)
	}
	return detail, cause
}

// redactsContent reports whether the configuration keeps any message content confidential. One
// channel is enough, because a service's errors are merged across its callers.
func redactsContent(snap *odb.Snapshot) bool {
	all := odb.MonitoringOf(snap).Messages
	return len(all.Redact) > 0 || all.Content == "none" || slices.ContainsFunc(odb.Each[*odb.ChannelSpec](snap), func(c odb.Named[*odb.ChannelSpec]) bool {
		return len(c.S.Messages.Redact) > 0 || c.S.Messages.Content == "none"
	})
}
