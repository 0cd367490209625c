package inventory

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/library/sqleffect"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/node/wire/jobapi"
	"signalbox.internal/odb"
)

// Status is the run-time state of channels and jobs.
type Status struct {
	Controls  map[string]odb.ChannelControl       // by ID
	Consumers map[string]channelapi.ChannelStatus // by name
	Jobs      map[string]jobapi.Job               // by name
	Problems  []odb.Problem
	Snapshot  *odb.Snapshot // may be nil
}

// states are in order of precedence. An integration is paused only if nothing calls it.
var states = []string{integrationapi.StateDisabled, integrationapi.StatePaused, integrationapi.StateActive, integrationapi.StateBlocked}

func raise(s *integrationapi.Summary, state, reason string, cause *base.Cause) {
	if slices.Index(states, state) > slices.Index(states, s.State) {
		s.State, s.Reason, s.Cause = state, reason, cause
	}
}

// Summary describes the integration, without its runs.
func (in *Integration) Summary(status Status) integrationapi.Summary {
	s := integrationapi.Summary{
		Name: in.Name, Service: in.Services[0].Name, State: integrationapi.StateDisabled, Outdated: in.Outdated, Edited: in.Edited,
		Sources: []integrationapi.Endpoint{}, Targets: []integrationapi.Endpoint{}, Runnable: len(in.Jobs)+len(in.Polled()) > 0,
	}
	s.Remembers, s.HasPosition = in.Model.ChangedStep() != nil, in.Model.Source.Position != nil
	if in.Invalid != nil {
		s.ModelError = in.Invalid.Error()
	}
	for _, t := range in.Model.Targets {
		s.Mirrors = s.Mirrors || t.SQL != nil && t.SQL.Mode == "mirror"
		s.Targets = append(s.Targets, targetOf(t))
	}
	for _, d := range in.Channels {
		addChannel(&s, d, status.Controls[d.ID], status.Consumers[d.Name])
	}
	for _, d := range in.Jobs {
		in.addJob(&s, d, status.Jobs[d.Name])
	}
	s.MissingConnections = in.missingConnections(status.Snapshot)
	if s.State != integrationapi.StateActive {
		return s
	}
	for _, name := range s.MissingConnections {
		raise(&s, integrationapi.StateBlocked, "the connection "+name+" does not exist; edit the integration and choose another", nil)
	}
	for _, p := range status.Problems {
		key := p.Kind + "/" + p.Name
		if key == in.Services[0].Key() || slices.ContainsFunc(s.Sources, func(e integrationapi.Endpoint) bool { return e.Definition == key }) {
			raise(&s, integrationapi.StateBlocked, p.Reason, nil)
		}
	}
	if !in.Services[0].S.Enabled {
		raise(&s, integrationapi.StateBlocked, "service "+s.Service+" is disabled", base.NewCause(base.CauseServiceUnavailable, "service", s.Service))
	}
	return s
}

// missingConnections returns none for manually edited code, which need not use the connections of its model.
func (in *Integration) missingConnections(snap *odb.Snapshot) (names []string) {
	if snap == nil || in.Edited {
		return nil
	}
	for _, name := range in.Connections() {
		if _, exists := snap.Get("outgoing", name); name != "" && !exists && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// SetMissing records the fields that the integration's input lacks. If failures have paused the integration, the
// changed input becomes the cause.
func SetMissing(s *integrationapi.Summary, fields []string) {
	s.Missing = fields
	if len(fields) > 0 && (s.Cause.Is(base.CausePauseAfter) || s.Cause.Is(base.CauseJobFailures)) {
		s.Cause = base.NewCause(base.CauseChangedInput, "fields", strings.Join(fields, ", "))
	}
}

func addChannel(s *integrationapi.Summary, d odb.Named[*odb.ChannelSpec], control odb.ChannelControl, live channelapi.ChannelStatus) {
	details := map[string]string{odb.TransportHTTP: d.S.Method + " " + d.S.Path, "file": d.S.File.Pattern, odb.TransportTopic: d.S.Topic.Name}
	source := integrationapi.Endpoint{Type: d.S.Transport, Connection: d.S.Connection, Detail: details[d.S.Transport], Definition: d.Key()}
	if address := odb.ListenAddress(d.S); address != "" {
		source.Detail = address
		_, source.Loopback = model.LoopbackPort(address)
	}
	s.Sources = append(s.Sources, source)
	starting := live.Reason == "connecting"
	switch {
	case control.Paused:
		s.Paused, s.PausedBy, s.PausedSince = true, control.By, control.Since
		raise(s, integrationapi.StatePaused, "", base.NewCause(base.CauseOperator, "by", control.By))
	case !d.S.Enabled:
	case live.State == channelapi.ChannelDown && !starting || live.State == channelapi.ChannelPaused:
		raise(s, integrationapi.StateBlocked, live.Reason, live.Cause)
	case control.Restored.Source: // a synchronous HTTP channel has no consumer that reports it
		raise(s, integrationapi.StateBlocked, "its remembered keys were restored from an earlier state; decide with signalbox todo", base.NewCause(base.CauseRestoredSource))
	default:
		raise(s, integrationapi.StateActive, "", nil)
	}
}

func (in *Integration) addJob(s *integrationapi.Summary, d odb.Named[*odb.JobSpec], job jobapi.Job) {
	source := integrationapi.Endpoint{Type: "schedule", Detail: job.When, Definition: d.Key()}
	if q := in.Model.Source.Query; q != nil {
		source.Connection = q.Connection
	} else if r := in.Model.Source.Request; r != nil {
		source.Connection = r.Connection
	}
	s.Sources = append(s.Sources, source)
	if s.Next.IsZero() || !job.Next.IsZero() && job.Next.Before(s.Next) {
		s.Next = job.Next
	}
	switch {
	case job.Pause != nil && !job.Pause.All:
		s.Paused, s.PausedBy, s.PausedSince = true, job.Pause.By, job.Pause.Since
		raise(s, integrationapi.StatePaused, job.Pause.Why, job.Cause)
	case !d.S.Enabled:
	case job.State == "paused":
		raise(s, integrationapi.StateBlocked, "all jobs or the cluster are paused", job.Cause)
	default:
		raise(s, integrationapi.StateActive, "", nil)
	}
}

func targetOf(t model.Target) integrationapi.Endpoint {
	e := integrationapi.Endpoint{Connection: t.Connection}
	switch {
	case t.SQL != nil:
		e.Type, e.Detail = "sql", t.SQL.Table
	case t.Statement != nil:
		e.Type, e.Detail = "statement", sqleffect.CommandOf(t.Statement.SQL).Object
	case t.HTTP != nil:
		e.Type, e.Detail = "http", t.HTTP.Method+" "+cmp.Or(t.HTTP.Path, "/")
	case t.SOAP != nil:
		e.Type, e.Detail = "soap", t.SOAP.Operation
	case t.File != nil:
		e.Type, e.Detail = "file", t.File.Name
	case t.Mail != nil:
		e.Type = "mail"
	case t.HL7 != nil:
		e.Type = "hl7"
	case t.IsReply():
		e.Type, e.Detail = "reply", strconv.Itoa(t.Reply.StatusOrDefault())
	case t.Publish != nil:
		e.Type, e.Detail = t.Publish.Broker, t.Publish.Topic
	}
	e.Detail, _, _ = strings.Cut(e.Detail, "?") // viewers may not read code, and a query can hold a key
	return e
}
