package failures

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/internal/platform/resumable"
	"signalbox.internal/node/internal/telemetry/messagelog"
	"signalbox.internal/node/service"
	"signalbox.internal/node/trace"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/todoapi"
	"signalbox.internal/odb"
)

// overwriteWarning is returned by a dry run if a resend would not hold back outdated records.
const overwriteWarning = "later input has written records; a resend can overwrite newer values"

// markHeld gives a rejection the code [todoapi.CodeHeldBack] if the service has held back records. Such messages then form
// their own failure group.
func markHeld(found *resumable.Resend, e *trace.Exchange, err error) error {
	if err == nil || !found.SkipOutdated || found.Outdated.Load() == 0 {
		return err
	}
	fault := service.AsError(err).Fault()
	if fault.Status != http.StatusUnprocessableEntity {
		return err
	}
	if e != nil {
		e.Fault.Code, e.Fault.Place = todoapi.CodeHeldBack, ""
	}
	return service.Errorf(fault.Status, todoapi.CodeHeldBack, "%s", fault.Message)
}

// reportOutdated adds what an integration has found out about the age of the records that it was resent.
func (r *resend) reportOutdated(found *resumable.Resend, out *messageapi.Resent) {
	out.Outdated = int(found.Outdated.Load())
	if out.Outdated == 0 {
		return
	}
	out.MayBeOutdated, out.Held = found.Uncertain.Load(), found.SkipOutdated && out.Outcome == messageapi.OutcomeRefused
	if found.SkipOutdated { // the error says so
		return
	}
	verb := "has"
	if out.MayBeOutdated {
		verb = "may have"
	}
	r.warnings = append(r.warnings, fmt.Sprintf("later input %s written the key of %d of its records, so this resend can have overwritten newer values", verb, out.Outdated))
}

// laterInputWarnings is for a dry run, which maps no record and therefore knows no key. read is when the service
// read the message.
func (f *Manager) laterInputWarnings(ctx context.Context, m messageapi.Message, read time.Time, req actionRequest, out *messageapi.Resent) []string {
	spec, deployed := odb.Find[*odb.ServiceSpec](f.cfg.Sender.Snapshot(), "service", m.Service)
	if !deployed || f.cfg.LastWrite == nil {
		return f.laterFileWarnings(ctx, m, req)
	}
	last, isIntegration, logged, err := f.cfg.LastWrite(ctx, writerOf(m.Service, spec.Package))
	switch {
	case err != nil:
		return nil // the resend itself fails if it cannot compare the keys
	case !isIntegration:
		return f.laterFileWarnings(ctx, m, req)
	case last.UnixMicro() <= read.UnixMicro():
		return nil
	case !logged:
		return []string{overwriteWarning}
	}
	out.MayBeOutdated = true
	if req.SkipOutdated {
		return nil
	}
	return []string{overwriteWarning}
}

// writerOf returns the name under which the runs of a service are recorded. The queue of a target has its own, because
// it can be behind its integration.
func writerOf(service, integration string) string {
	if strings.HasPrefix(service, integration+".queue.") {
		return service
	}
	return integration
}

// laterMessageWarnings is [Manager.laterInputWarnings] for a whole message. A job's run reads the current rows.
func (f *Manager) laterMessageWarnings(ctx context.Context, m messageapi.Message, req actionRequest, out *messageapi.Resent) []string {
	if !req.DryRun || m.Transport == messagelog.TransportScheduler {
		return nil
	}
	return f.laterInputWarnings(ctx, m, m.At.Add(time.Duration(m.TookMS*float64(time.Millisecond))), req, out)
}

// laterFileWarnings is for a failed file of a service that is no integration, so that the node knows no keys. It
// applies to channels whose order matters.
func (f *Manager) laterFileWarnings(ctx context.Context, m messageapi.Message, req actionRequest) []string {
	if m.Transport != messagelog.TransportFile || m.State != messageapi.MessageFailed || req.Bulk {
		return nil
	}
	if channel, ok := odb.Find[*odb.ChannelSpec](f.cfg.Sender.Snapshot(), "channel", m.Channel); !ok || !channel.File.OldestFirst {
		return nil
	}
	later, err := f.log.ListLogged(ctx, messageapi.MessageQuery{Channel: m.Channel, From: m.At, Outcome: []string{messageapi.OutcomeDone}})
	if err != nil {
		return []string{"cannot check whether a later file was processed: " + err.Error()}
	}
	if !slices.ContainsFunc(later.Items, func(m messageapi.Message) bool { return m.Resent == "" }) {
		return nil
	}
	return []string{"a later file was processed; a resend can overwrite newer values"}
}
