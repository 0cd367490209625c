package messagelog

import (
	"cmp"
	"net/http"

	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// TransportScheduler is the transport name that is recorded for a service call made by a scheduled job.
const TransportScheduler = "scheduler"

const correlationIDHeader = "X-Correlation-Id"

// rebuildCall rebuilds the original service call of a stored message, without the input. The call gets
// the correlation ID cid.
func rebuildCall(r *record, callCtx callContext, cid string) *service.Call {
	s := &r.summary
	c := &service.Call{CID: cid, Service: s.Service, Channel: s.Transport, HTTP: callCtx.HTTP, Identity: s.Request, External: callCtx.External}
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
	case s.Transport == TransportScheduler:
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
