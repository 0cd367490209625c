package client

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/signinapi"
	"signalbox.internal/odb/backoff"
)

// StartOIDC starts a sign-in with OpenID Connect. It needs no token.
func (c *Client) StartOIDC(ctx context.Context, in base.StartOIDC) (base.OIDCFlow, error) {
	flow, err := c.Call(ctx, signinapi.StartOIDC, wire.WithBody(in))
	if err != nil {
		return base.OIDCFlow{}, err
	}
	if err := checkFlowURL(flow); err != nil {
		return base.OIDCFlow{}, err
	}
	return flow, nil
}

// checkFlowURL requires a web address, because callers open it.
func checkFlowURL(flow base.OIDCFlow) error {
	if u, err := url.Parse(flow.URL); err != nil || u.Scheme != "https" && u.Scheme != "http" {
		return fmt.Errorf("the cluster returned the sign-in address %.100q, which is not a web address", flow.URL)
	}
	return nil
}

// SignInWithDevice returns a token through the device flow. It calls show once, with the address and the code for
// the user, and blocks until the user has confirmed or the code has expired.
func (c *Client) SignInWithDevice(ctx context.Context, identity string, show func(base.OIDCFlow)) (signinapi.Me, error) {
	flow, err := c.StartOIDC(ctx, base.StartOIDC{Identity: identity, Device: true})
	if err != nil {
		return signinapi.Me{}, err
	}
	show(flow)
	return pollDevice(ctx, flow, func() (signinapi.Me, error) {
		return c.Call(ctx, signinapi.FinishOIDCOp, wire.WithBody(signinapi.FinishOIDC{Flow: flow.Flow, Token: true}))
	})
}

// pollDevice repeats finish while the device flow is waiting for the user.
func pollDevice[T any](ctx context.Context, flow base.OIDCFlow, finish func() (T, error)) (T, error) {
	interval := time.Duration(max(flow.IntervalSeconds, 1)) * time.Second
	for {
		result, err := finish()
		p, ok := errors.AsType[*api.Problem](err)
		if !ok || p.Code != signinapi.CodePending && p.Code != signinapi.CodeSlowDown {
			return result, err
		}
		if p.Code == signinapi.CodeSlowDown {
			interval += 5 * time.Second
		}
		if !backoff.Sleep(ctx, interval) {
			return result, context.Cause(ctx)
		}
	}
}

const (
	// preferredLoopback is tried first, for providers that require a registered port.
	preferredLoopback = "127.0.0.1:28183"
	// browserTime is how long the user has to sign in. The cluster enforces the same limit.
	browserTime = 10 * time.Minute
)

// SignInWithBrowser returns a token through the code flow with a loopback redirect (RFC 8252). It calls open once,
// with the address for the browser, and blocks until the provider redirects the browser, for at most 10 minutes.
// A renewal secret asks for a renewable token.
func (c *Client) SignInWithBrowser(ctx context.Context, identity, renewal string, open func(url string) error) (signinapi.Me, error) {
	listener, redirectURI, err := listenForRedirect(ctx)
	if err != nil {
		return signinapi.Me{}, err
	}
	defer func() { _ = listener.Close() }() // the server may have closed it
	flow, err := c.StartOIDC(ctx, base.StartOIDC{Identity: identity, RedirectURI: redirectURI, Renewable: renewal != ""})
	if err != nil {
		return signinapi.Me{}, err
	}
	receiver := newRedirectReceiver(flow)
	defer receiver.serve(ctx, listener)()
	response, err := receiver.await(ctx, flow.URL, open)
	if err != nil {
		return signinapi.Me{}, err
	}
	me, err := c.Call(ctx, signinapi.FinishOIDCOp, wire.WithBody(signinapi.FinishOIDC{Flow: flow.Flow, Response: response, Token: true, Renewal: renewal}))
	if err == nil {
		receiver.success = "You are signed in to Signalbox."
	}
	return me, err
}

func listenForRedirect(ctx context.Context) (listener net.Listener, redirectURI string, err error) {
	listener, err = new(net.ListenConfig).Listen(ctx, "tcp", preferredLoopback)
	if err != nil {
		listener, err = new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:0")
	}
	if err != nil {
		return nil, "", fmt.Errorf("listen for the provider's redirect: %w", err)
	}
	return listener, "http://" + listener.Addr().String() + base.OIDCCallback, nil
}

// redirectReceiver accepts the provider's redirect and tells the browser the result.
type redirectReceiver struct {
	state     string
	responses chan string
	done      chan struct{} // closed after success is set
	success   string        // the text for the browser; empty after a failure
}

func newRedirectReceiver(flow base.OIDCFlow) *redirectReceiver {
	return &redirectReceiver{state: flow.State, responses: make(chan string, 1), done: make(chan struct{})}
}

// await opens the address and returns the query string of the provider's redirect.
func (rr *redirectReceiver) await(ctx context.Context, address string, open func(url string) error) (string, error) {
	if err := open(address); err != nil {
		return "", err
	}
	select {
	case response := <-rr.responses:
		return response, nil
	case <-time.After(browserTime):
		return "", &api.Problem{
			Status: http.StatusGatewayTimeout, Code: api.CodeTimeout, Detail: "the sign-in was not completed in the browser within 10 minutes; start it again",
		}
	case <-ctx.Done():
		return "", context.Cause(ctx)
	}
}

// serve starts the server. stop releases the waiting browser and returns when the server has exited.
func (rr *redirectReceiver) serve(ctx context.Context, listener net.Listener) (stop func()) {
	server := &http.Server{Handler: rr, ReadHeaderTimeout: 10 * time.Second, MaxHeaderBytes: 32 << 10}
	exited := make(chan struct{})
	go func() {
		defer close(exited)
		_ = server.Serve(listener) // always an error, because stop closes it
	}()
	return func() {
		close(rr.done)
		grace, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Second)
		defer cancel()
		_ = server.Shutdown(grace) // a browser's unused connections would delay it
		_ = server.Close()
		<-exited
	}
}

// ServeHTTP ignores requests without the expected state, so that another page cannot abort the sign-in.
func (rr *redirectReceiver) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	w.Header().Set("Cache-Control", "no-store")
	if r.URL.Path != base.OIDCCallback || r.URL.Query().Get("state") != rr.state {
		http.Error(w, "This response does not belong to the current Signalbox sign-in. Start the sign-in again.", http.StatusBadRequest)
		return
	}
	select {
	case rr.responses <- r.URL.RawQuery:
	default:
	}
	<-rr.done
	if rr.success == "" {
		http.Error(w, "The sign-in failed. Signalbox shows the reason. You can close this tab.", http.StatusForbidden)
		return
	}
	fmt.Fprintln(w, rr.success, "You can close this tab.")
}
