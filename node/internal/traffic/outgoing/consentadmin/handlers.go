// Package consentadmin handles the admin operations by which a user signs in at an OAuth 2 provider.
package consentadmin

import (
	"errors"
	"net/http"

	"signalbox.internal/node/api"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/api/failure"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/changeset"
	"signalbox.internal/node/internal/platform/oauth"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/consentapi"
	"signalbox.internal/odb"
)

const kind = "security"

// Handlers has what the operations need.
type Handlers struct {
	Tokens  *oauth.Manager
	Changes *changeset.Writer
}

// Routes returns the operations with their handlers.
func (h Handlers) Routes() []endpoint.Route {
	return []endpoint.Route{
		endpoint.Handle(consentapi.ShowConsent, h.show),
		endpoint.Handle(consentapi.StartConsent, h.start),
		endpoint.Handle(consentapi.FinishConsent, h.finish),
	}
}

func (h Handlers) show(c *endpoint.Call, in wire.Name) (consentapi.Consent, error) {
	def, err := find(c, in.Name)
	if err != nil {
		return consentapi.Consent{}, err
	}
	status, err := h.Tokens.Status(c.Context(), def)
	return consentOf(status), err
}

func (h Handlers) start(c *endpoint.Call, in wire.NameAndBody[consentapi.ConsentStart]) (base.OIDCFlow, error) {
	signIn, err := h.signIn(c, in.Name)
	if err != nil {
		return base.OIDCFlow{}, err
	}
	flow, err := h.Tokens.Start(signIn, in.Body.RedirectURI)
	if err != nil {
		return base.OIDCFlow{}, problemOf(err)
	}
	c.Audit("sign-in at the OAuth 2 provider started", "redirect_uri", in.Body.RedirectURI)
	return flow, nil
}

func (h Handlers) finish(c *endpoint.Call, in wire.NameAndBody[consentapi.ConsentFinish]) (consentapi.Consent, error) {
	signIn, err := h.signIn(c, in.Name)
	if err != nil {
		return consentapi.Consent{}, err
	}
	status, err := h.Tokens.Finish(c.Context(), signIn, in.Body.Flow, in.Body.Response)
	if err != nil {
		return consentapi.Consent{}, problemOf(err)
	}
	c.Audit("signed in at the OAuth 2 provider", "client_id", signIn.Definition.S.ClientID)
	return consentOf(status), nil
}

// signIn requires the role that may change the definition, because a sign-in replaces its credentials.
func (h Handlers) signIn(c *endpoint.Call, name string) (oauth.SignIn, error) {
	def, err := find(c, name)
	if err != nil {
		return oauth.SignIn{}, err
	}
	err = h.Changes.MayChangeProtected(c, []odb.Change{{Op: odb.Update, Kind: kind, Name: def.Name}})
	return oauth.SignIn{Definition: def, Account: c.Caller.Account}, err
}

func find(c *endpoint.Call, name string) (odb.Named[*odb.SecuritySpec], error) {
	c.About(kind, name)
	snap, def, err := c.Find(kind, name)
	if err != nil {
		return odb.Named[*odb.SecuritySpec]{}, err
	}
	spec, ok := odb.Find[*odb.SecuritySpec](snap, kind, def.Name)
	if !ok || spec.Type != "oauth2" || spec.Grant != odb.GrantAuthorizationCode {
		return odb.Named[*odb.SecuritySpec]{}, endpoint.Reject(http.StatusBadRequest, api.CodeNotApplicable,
			"the security definition %s has no sign-in; that requires type=oauth2 and grant=authorization_code", def.Name)
	}
	return odb.Named[*odb.SecuritySpec]{Definition: def, S: spec}, nil
}

func consentOf(status oauth.Status) consentapi.Consent {
	out := consentapi.Consent{Valid: status.Problem == nil, By: status.By, At: status.At}
	if status.Problem != nil {
		out.Problem, out.Cause = status.Problem.Error(), failure.Classify(status.Problem)
	}
	return out
}

// problemOf uses the status 400 for the provider's failures too, because clients treat 401 and 5xx as the cluster's.
func problemOf(err error) error {
	if !errors.As(err, new(oauth.SignInError)) {
		return err
	}
	problem := endpoint.Reject(http.StatusBadRequest, api.CodeBadRequest, "%v", err)
	problem.Diagnosis = failure.Classify(err)
	return problem
}
