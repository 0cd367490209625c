package client

import (
	"context"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/signinapi"
)

// TestSignIn is an alias for [api.TestSignIn].
type TestSignIn = api.TestSignIn

// SignInReport is an alias for [api.SignInReport].
type SignInReport = api.SignInReport

// TestSignIn runs one step of a sign-in that creates no account or token. It needs the admin role. A failure at the
// provider is part of the report, not an error.
func (c *Client) TestSignIn(ctx context.Context, identity string, in TestSignIn) (SignInReport, error) {
	report, err := Call(ctx, c, signinapi.TestSignIn, wire.NameAndBody[TestSignIn]{Name: identity, Body: in})
	if err == nil && report.Pending != nil {
		err = checkFlowURL(*report.Pending)
	}
	return report, err
}

// TestSignInWithDevice runs a whole test sign-in in the manner of [Client.SignInWithDevice].
func (c *Client) TestSignInWithDevice(ctx context.Context, identity string, show func(OIDCFlow)) (SignInReport, error) {
	report, err := c.TestSignIn(ctx, identity, TestSignIn{Device: true})
	if err != nil || report.Pending == nil {
		return report, err
	}
	flow := *report.Pending
	show(flow)
	return pollDevice(ctx, flow, func() (SignInReport, error) { return c.TestSignIn(ctx, identity, TestSignIn{Flow: flow.Flow}) })
}

// TestSignInWithBrowser runs a whole test sign-in in the manner of [Client.SignInWithBrowser].
func (c *Client) TestSignInWithBrowser(ctx context.Context, identity string, open func(url string) error) (SignInReport, error) {
	listener, redirectURI, err := listenForRedirect(ctx)
	if err != nil {
		return SignInReport{}, err
	}
	defer func() { _ = listener.Close() }() // the server may have closed it
	report, err := c.TestSignIn(ctx, identity, TestSignIn{RedirectURI: redirectURI})
	if err != nil || report.Pending == nil {
		return report, err
	}
	flow := *report.Pending
	receiver := newRedirectReceiver(flow)
	defer receiver.serve(ctx, listener)()
	response, err := receiver.await(ctx, flow.URL, open)
	if err != nil {
		return SignInReport{}, err
	}
	receiver.success = "The test has finished. Signalbox shows the result."
	return c.TestSignIn(ctx, identity, TestSignIn{Flow: flow.Flow, Response: response})
}
