package client

import (
	"context"
	"errors"

	"signalbox.internal/node/api"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/consentapi"
)

// ConsentWithBrowser signs a user in at the provider of a security definition with the grant authorization_code.
// It calls open once, with the address for the browser, and blocks until the provider redirects the browser, for at
// most 10 minutes. The cluster obtains and stores the tokens; the client never sees them.
func (c *Client) ConsentWithBrowser(ctx context.Context, security string, open func(url string) error) error {
	listener, redirectURI, err := listenForRedirect(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = listener.Close() }() // the server may have closed it
	start := consentapi.ConsentStart{RedirectURI: redirectURI}
	flow, err := c.Call(ctx, consentapi.StartConsent, wire.WithNameAndBody(security, start))
	if err != nil {
		return err
	}
	if err := checkFlowURL(flow); err != nil {
		return err
	}
	receiver := newRedirectReceiver(flow)
	defer receiver.serve(ctx, listener)()
	response, err := receiver.await(ctx, flow.URL, open)
	if late, ok := errors.AsType[*api.Problem](err); ok && late.Code == api.CodeTimeout {
		late.Diagnosis = base.NewCause(base.CauseConsentExpired, "security", security)
	}
	if err != nil {
		return err
	}
	finish := consentapi.ConsentFinish{Flow: flow.Flow, Response: response}
	if _, err := c.Call(ctx, consentapi.FinishConsent, wire.WithNameAndBody(security, finish)); err != nil {
		return err
	}
	receiver.success = "Signalbox has received your consent."
	return nil
}
