package failures

import (
	"context"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"signalbox.internal/node/internal/platform/resumable"
	"signalbox.internal/node/internal/telemetry/messagelog"
	"signalbox.internal/node/service"
	"signalbox.internal/node/trace"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/todoapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/message"
)

var (
	mayOverwrite = message.Template{Code: "resend_may_overwrite", Text: "later input has written records; a resend can overwrite newer values"}
	overwritten  = message.Template{
		Code: "resend_overwritten",
		Text: "later input has written the key of {count} of its records, so this resend can have overwritten newer values",
	}
	maybeOverwritten = message.Template{
		Code: "resend_maybe_overwritten",
		Text: "later input may have written the key of {count} of its records, so this resend can have overwritten newer values",
	}
	laterFile          = message.Template{Code: "resend_later_file", Text: "a later file was processed; a resend can overwrite newer values"}
	laterFileUnchecked = message.Template{Code: "resend_later_file_unchecked", Text: "cannot check whether a later file was processed"}
)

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
	sentence := overwritten
	if out.MayBeOutdated {
		sentence = maybeOverwritten
	}
	r.warnings.Add(sentence.New("count", strconv.Itoa(out.Outdated)))
}

// laterInputWarnings is for a dry run, which maps no record and therefore knows no key. read is when the service
// read the message.
func (f *Manager) laterInputWarnings(ctx context.Context, m messageapi.Message, read time.Time, req actionRequest, out *messageapi.Resent) message.List {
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
		return message.List{*mayOverwrite.New()}
	}
	out.MayBeOutdated = true
	if req.SkipOutdated {
		return nil
	}
	return message.List{*mayOverwrite.New()}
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
func (f *Manager) laterMessageWarnings(ctx context.Context, m messageapi.Message, req actionRequest, out *messageapi.Resent) message.List {
	if !req.DryRun || m.Transport == messagelog.TransportScheduler {
		return nil
	}
	return f.laterInputWarnings(ctx, m, m.At.Add(time.Duration(m.TookMS*float64(time.Millisecond))), req, out)
}

// laterFileWarnings is for a failed file of a service that is no integration, so that the node knows no keys. It
// applies to channels whose order matters.
func (f *Manager) laterFileWarnings(ctx context.Context, m messageapi.Message, req actionRequest) message.List {
	if m.Transport != messagelog.TransportFile || m.State != messageapi.MessageFailed || req.Bulk {
		return nil
	}
	if channel, ok := odb.Find[*odb.ChannelSpec](f.cfg.Sender.Snapshot(), "channel", m.Channel); !ok || !channel.File.OldestFirst {
		return nil
	}
	later, err := f.log.ListLogged(ctx, messageapi.MessageQuery{Channel: m.Channel, From: m.At, Outcome: []string{messageapi.OutcomeDone}})
	if err != nil {
		return message.List{*laterFileUnchecked.New().Extended(": %v", err)}
	}
	if !slices.ContainsFunc(later.Items, func(m messageapi.Message) bool { return m.Resent == "" }) {
		return nil
	}
	return message.List{*laterFile.New()}
}
