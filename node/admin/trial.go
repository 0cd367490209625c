package admin

import (
	"errors"
	"net/http"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/deployment"
	"signalbox.internal/node/internal/runtime/engine"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

func (a *API) trialRoute() route {
	return route{
		method: http.MethodPost, path: "/services/try", effect: mutating, role: odb.Developer, id: "tryPackage", limit: largeBody, timeout: 2 * time.Minute,
		body: api.TrialRequest{}, answer: api.Trial{}, handle: a.tryPackage,
		summary: "Run an undeployed package with sample input, or with the stored input of a message, which stays unchanged. A message also requires the role that can read its content, and Python requires admin.",
	}
}

func (a *API) tryPackage(c *endpoint.Call) (any, error) {
	in, err := decode[api.TrialRequest](c)
	if err != nil {
		return nil, err
	}
	sources, err := deployment.SourcesOf([]api.Package{in.Package})
	if err != nil {
		return nil, err
	}
	c.About("package", sources[0].Name)
	if err := deployment.MayRun(c, sources...); err != nil {
		return nil, err
	}
	if err := a.checkTrialInput(c, in); err != nil {
		return nil, err
	}
	done, err := a.env.CheckSlot(c.Context())
	if err != nil {
		return nil, err
	}
	defer done()
	var out api.Trial
	subject, name := "message", in.Message
	if in.Service == "" {
		out, err = a.cfg.Trials.Run(c.Context(), sources[0], in.Message, in.Live)
	} else {
		subject, name = "service", odb.CleanName(in.Service)
		sample := &service.Call{CID: c.CID(), Service: name, Channel: "admin", Input: in.Input, User: &service.User{Security: "admin", Name: c.Caller.Account}}
		out, err = a.cfg.Trials.Call(c.Context(), sources[0], sample, in.Live)
	}
	if build, ok := errors.AsType[*engine.BuildError](err); ok {
		out.Outcome, out.Messages = api.TrialInvalid, deployment.MessagesOf(build.Package, build.Messages)
	} else if err != nil {
		return nil, err
	}
	c.Audit("undeployed code tried", subject, name, "live", in.Live, "outcome", out.Outcome)
	out.Operations, out.Log, out.Messages = append([]api.TrialOperation{}, out.Operations...), append([]string{}, out.Log...), append([]api.BuildMessage{}, out.Messages...)
	return out, nil
}

// checkTrialInput requires either a message that the caller may read, or a service and its input.
func (a *API) checkTrialInput(c *endpoint.Call, in api.TrialRequest) error {
	invalid := func(text string) error {
		return endpoint.Reject(http.StatusUnprocessableEntity, api.CodeInvalid, "%s", text)
	}
	switch {
	case in.Message != "" && (in.Service != "" || len(in.Input) > 0):
		return invalid("message cannot be combined with service or input; remove one of them")
	case len(in.Service) > maxMessageID:
		return invalid("service is too long to be a service name")
	case len(in.Input) > smallBody:
		return invalid("input exceeds 1 MiB; use a smaller sample")
	case in.Service != "":
		return nil
	}
	if err := c.MayReadContent(); err != nil { // the code can return its input
		return err
	}
	if in.Message == "" || len(in.Message) > maxMessageID {
		return invalid("message must be a message ID or correlation ID, unless service is set; list messages with signalbox messages --unresolved")
	}
	return nil
}

const maxMessageID = 200
