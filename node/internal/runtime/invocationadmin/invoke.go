package invocationadmin

import (
	"bytes"
	"encoding/json"
	"net/http"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/invocationapi"
	"signalbox.internal/odb"
)

// invoke calls a service with the body as its input. The answer is the
// service's, byte for byte; headers that it sets stay here, because they are
// meant for the clients of a channel and not for this origin. With async it is
// started, and the answer says under which id its outcome is.
func (h *Handlers) invoke(c *endpoint.Call, in invocationapi.InvokeInput) (wire.Raw, error) {
	input, err := c.ReadBody()
	if err != nil {
		return wire.Raw{}, err
	}
	if len(bytes.TrimSpace(input)) > 0 && !json.Valid(input) {
		return wire.Raw{}, endpoint.Reject(http.StatusBadRequest, api.CodeBadRequest, "the input is not valid JSON")
	}
	name := odb.CleanName(in.Name)
	run := &service.Call{
		CID: c.CID(), Service: name, Channel: "admin", Input: input,
		User:     &service.User{Security: "admin", Name: c.Caller.Account},
		Identity: service.Identity{ID: odb.NewID()}, // the caller can choose the correlation ID
	}
	if in.Async {
		return h.invokeLater(c, run)
	}
	if detached, done, ok := h.outcomes.detach(c); ok { // otherwise the control port's shutdown bounds the call
		defer done()
		c = detached
	}
	answer, status, err := h.run(c, run)
	if err != nil {
		return wire.Raw{}, err
	}
	statusHeader(c.Writer.Header(), status)
	return answer, nil
}

// serviceProblem tells why a service failed; what lies behind, only to developers.
func serviceProblem(c *endpoint.Call, name string, e *service.Error) error {
	p := endpoint.Reject(e.HTTPStatus(), e.Code, "%s", e.Message)
	p.Service = name
	if faults, ok := e.Details.(odb.Faults); ok {
		p.Errors = faults
	} else if e.Details != nil {
		if details, err := endpoint.Marshal(e.Details); err == nil {
			p.Details = details
		}
	}
	if c.Caller.Role.Level() >= odb.Developer.Level() {
		p.Stack = e.Stack
		if e.Cause != nil {
			p.Cause = e.Cause.Error()
		}
	}
	return p
}
