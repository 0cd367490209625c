package client

import (
	"context"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/signinapi"
)

// TestSignIn runs one step of a sign-in that creates no account or token. It needs the admin role. A failure at the
// provider is part of the report, not an error.
func (c *Client) TestSignIn(ctx context.Context, identity string, in signinapi.TestSignIn) (signinapi.SignInReport, error) {
	report, err := c.Call(ctx, signinapi.TestSignInOp, wire.WithNameAndBody(identity, in))
	if err == nil && report.Pending != nil {
		err = checkFlowURL(*report.Pending)
	}
	return report, err
}

// TestSignInWithDevice runs a whole test sign-in in the manner of [Client.SignInWithDevice].
func (c *Client) TestSignInWithDevice(ctx context.Context, identity string, show func(base.OIDCFlow)) (signinapi.SignInReport, error) {
	report, err := c.TestSignIn(ctx, identity, signinapi.TestSignIn{Device: true})
	if err != nil || report.Pending == nil {
		return report, err
	}
	flow := *report.Pending
	show(flow)
	return pollDevice(ctx, flow, func() (signinapi.SignInReport, error) {
		return c.TestSignIn(ctx, identity, signinapi.TestSignIn{Flow: flow.Flow})
	})
}

// TestSignInWithBrowser runs a whole test sign-in in the manner of [Client.SignInWithBrowser].
func (c *Client) TestSignInWithBrowser(ctx context.Context, identity string, open func(url string) error) (signinapi.SignInReport, error) {
	listener, redirectURI, err := listenForRedirect(ctx)
	if err != nil {
		return signinapi.SignInReport{}, err
	}
	defer func() { _ = listener.Close() }() // the server may have closed it
	report, err := c.TestSignIn(ctx, identity, signinapi.TestSignIn{RedirectURI: redirectURI})
	if err != nil || report.Pending == nil {
		return report, err
	}
	flow := *report.Pending
	receiver := newRedirectReceiver(flow)
	defer receiver.serve(ctx, listener)()
	response, err := receiver.await(ctx, flow.URL, open)
	if err != nil {
		return signinapi.SignInReport{}, err
	}
	receiver.success = "The test has finished. Signalbox shows the result."
	return c.TestSignIn(ctx, identity, signinapi.TestSignIn{Flow: flow.Flow, Response: response})
}
