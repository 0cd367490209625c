package trialadmin

import (
	"errors"
	"net/http"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/deployplan"
	"signalbox.internal/node/internal/runtime/engine"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/trialapi"
	"signalbox.internal/odb"
)

func (h Handlers) tryPackage(c *endpoint.Call, in wire.Body[trialapi.TrialRequest]) (trialapi.Trial, error) {
	sources, err := deployplan.SourcesOf([]api.Package{in.Body.Package})
	if err != nil {
		return trialapi.Trial{}, err
	}
	c.About("package", sources[0].Name)
	if err := deployplan.MayRun(c, sources...); err != nil {
		return trialapi.Trial{}, err
	}
	if err := checkTrialInput(c, in.Body); err != nil {
		return trialapi.Trial{}, err
	}
	done, err := c.Env.CheckSlot(c.Context())
	if err != nil {
		return trialapi.Trial{}, err
	}
	defer done()
	var out trialapi.Trial
	subject, name := "message", in.Body.Message
	if in.Body.Service == "" {
		out, err = h.Trials.Run(c.Context(), sources[0], in.Body.Message, in.Body.Live, c.Content())
	} else {
		subject, name = "service", odb.CleanName(in.Body.Service)
		sample := &service.Call{CID: c.CID(), Service: name, Channel: "admin", Input: in.Body.Input, User: &service.User{Security: "admin", Name: c.Caller.Account}}
		out, err = h.Trials.Call(c.Context(), sources[0], sample, in.Body.Live)
	}
	if build, ok := errors.AsType[*engine.BuildError](err); ok {
		out.Outcome, out.Messages = trialapi.TrialInvalid, deployplan.MessagesOf(build.Package, build.Messages)
	} else if err != nil {
		return trialapi.Trial{}, err
	}
	c.Audit("undeployed code tried", subject, name, "live", in.Body.Live, "outcome", out.Outcome)
	out.Operations, out.Log, out.Messages = append([]trialapi.TrialOperation{}, out.Operations...), append([]string{}, out.Log...), append([]api.BuildMessage{}, out.Messages...)
	return out, nil
}

// checkTrialInput requires either a message that the caller may read, or a service and its input.
func checkTrialInput(c *endpoint.Call, in trialapi.TrialRequest) error {
	invalid := func(text string) error {
		return endpoint.Reject(http.StatusUnprocessableEntity, api.CodeInvalid, "%s", text)
	}
	switch {
	case in.Message != "" && (in.Service != "" || len(in.Input) > 0):
		return invalid("message cannot be combined with service or input; remove one of them")
	case len(in.Service) > maxMessageID:
		return invalid("service is too long to be a service name")
	case len(in.Input) > wire.SmallBody:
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
