package messagelog

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/payload"
	"signalbox.internal/node/library"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// transportScheduler is the transport name that is recorded for a service call made by a scheduled job.
const transportScheduler = "scheduler"

const correlationIDHeader = "X-Correlation-Id"

// rebuildCall rebuilds the original service call of a stored message, without the input. The call gets
// the correlation ID cid.
func rebuildCall(r *record, callCtx callContext, cid string) *service.Call {
	s := &r.summary
	c := &service.Call{CID: cid, Service: s.Service, Channel: s.Transport, HTTP: callCtx.HTTP, Identity: s.Request}
	if s.Security != "" || s.User != "" {
		c.User = &service.User{Security: s.Security, Name: s.User, Claims: callCtx.Claims}
	}
	switch {
	case callCtx.HTTP != nil:
		if callCtx.HTTP.Header.Get(correlationIDHeader) != "" {
			callCtx.HTTP.Header.Set(correlationIDHeader, cid)
		}
	case s.Method != "":
		c.HTTP = &service.HTTPInfo{Method: s.Method, Path: s.Path, Header: http.Header{}, Remote: s.Client}
	case s.Transport == transportScheduler:
		c.Job = cmp.Or(callCtx.Job, &service.Job{Name: s.Source, Run: odb.NewID(), Planned: r.at, Origin: string(odb.ByHand), Attempt: 1})
	}
	// The queued request of an asynchronous channel is a message too.
	if s.Channel != "" && c.Job == nil && (c.HTTP == nil || s.Source != "") {
		c.Message = &service.Message{ID: s.Source, Source: s.Channel, Attempt: 1, Time: cmp.Or(callCtx.Time, r.at), Meta: callCtx.Meta}
	}
	if c.Message == nil && c.Job == nil {
		c.Identity.ID = cmp.Or(c.Identity.ID, s.Resent, r.cid) // see [service.Call.RequestID]
	}
	return c
}

// completeLegacyCall restores the route and path parameters of a call that an earlier release stored
// without a [callContext]. The warning names what cannot be restored.
func (s *Sender) completeLegacyCall(c *service.Call, r *record) (warning string, err error) {
	switch {
	case r.summary.Context != "":
		return "", nil
	case c.Job != nil:
		return "an earlier release stored it without its run, so the service gets a new run id and planned time", nil
	case c.HTTP == nil:
		return "", nil
	}
	if spec, ok := s.channel(r); ok {
		c.HTTP.Pattern = spec.Path
		if c.HTTP.Params, ok = pathParams(spec.Path, c.HTTP.Path); !ok {
			return "", errors.New("an earlier release stored it without its path parameters, and its path no longer matches the channel")
		}
	}
	return "an earlier release stored it without its query and headers, so the service does not get them", nil
}

// pathParams extracts the parameters of a pattern from a decoded path.
func pathParams(pattern, path string) (params map[string]string, ok bool) {
	p, err := odb.ParsePattern(pattern)
	if err != nil || !strings.Contains(pattern, "{") {
		return nil, err == nil
	}
	params = map[string]string{}
	parts := strings.Split(strings.TrimPrefix(path, "/"), "/")
	for i, s := range p.Segments {
		switch {
		case i >= len(parts), s.Param == "" && s.Literal != parts[i]:
			return nil, false
		case s.Rest:
			params[s.Param] = strings.Join(parts[i:], "/")
			return params, true
		case s.Param != "":
			params[s.Param] = parts[i]
		}
	}
	return params, len(parts) == len(p.Segments)
}

// channel returns the current definition of the channel that received r.
func (s *Sender) channel(r *record) (*odb.ChannelSpec, bool) {
	return odb.Find[*odb.ChannelSpec](s.Snapshot(), "channel", r.summary.Channel)
}

// setCallInput sets the input and deadline of a rebuilt call. If the original body was rejected before
// it reached a service, it is parsed again with the channel's current rules.
func (s *Sender) setCallInput(c *service.Call, r *record, input []byte) error {
	spec, ok := s.channel(r)
	if ok && spec.Timeout > 0 {
		c.Deadline = time.Now().Add(spec.Timeout.Std())
	}
	if c.Service != "" {
		c.Input = input
		return nil
	}
	if !ok {
		return service.Errorf(http.StatusNotFound, service.CodeNotFound, "the channel %q no longer exists", r.summary.Channel)
	}
	if spec.Body == payload.Blob {
		return service.Errorf(http.StatusUnsupportedMediaType, "unsupported_media_type", "the channel now has body=blob; only its sender can resend this body")
	}
	if spec.Body == payload.SOAP {
		return s.setSOAPInput(c, spec, input, r.summary.InType)
	}
	rules, err := payload.RulesOf(spec)
	if err != nil {
		return fmt.Errorf("read rules of channel %s: %w", r.summary.Channel, err)
	}
	m := payload.MediaOf(r.summary.InType, spec.Body)
	if m.Kind == "" {
		return service.Errorf(http.StatusUnsupportedMediaType, "unsupported_media_type", "the channel does not accept %s", r.summary.InType)
	}
	c.Service, m.DefaultCharset = spec.Service, connector.DefaultCharset(spec)
	info, _ := s.Services.Get(spec.Service)
	var merge func(*library.Object)
	if h := c.HTTP; h != nil && spec.Params == "merge" && len(h.Query)+len(h.Params) > 0 {
		p := payload.Params{QueryNames: slices.Sorted(maps.Keys(h.Query)), Query: h.Query, PathNames: slices.Sorted(maps.Keys(h.Params)), Path: h.Params}
		merge = func(o *library.Object) { p.Merge(o, rules.Shape(info.Input)) }
	}
	c.Input, err = rules.Input(input, m, info.Input, merge)
	if e, ok := errors.AsType[*service.Error](err); ok {
		return e
	}
	if errors.Is(err, payload.ErrTooLarge) {
		return service.Errorf(http.StatusRequestEntityTooLarge, service.CodeTooLarge, "%v", err)
	}
	if err != nil {
		return service.Errorf(http.StatusBadRequest, "invalid_body", "%v", err)
	}
	return nil
}
