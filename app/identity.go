package app

import (
	"context"
	"net/http"
	"time"

	"signalbox.internal/app/problem"
	"signalbox.internal/frontend/api"
	"signalbox.internal/node/admin/client"
	adminapi "signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/signinapi"
)

// browserSignIn is a sign-in with OpenID Connect that waits for the user's browser. It outlives the request that
// started it, because the user may need minutes.
type browserSignIn struct {
	cancel context.CancelFunc
	url    chan string   // receives where the user signs in
	done   chan struct{} // closed after report and err are set
	report *signinapi.SignInReport
	err    error
}

// signInOIDC starts a sign-in, which replaces the cluster's previous one, or waits for it.
func (a *App) signInOIDC(r *http.Request, c *conn) (any, error) {
	in, err := problem.Decode[api.OIDCSignIn](r)
	if err != nil {
		return nil, err
	}
	if !in.Wait {
		if err := c.vaultOpen(r.Context()); err != nil {
			return nil, err
		}
		a.startBrowserSignIn(c, in) //nolint:contextcheck // it runs under the app's context
	}
	c.mu.Lock()
	attempt := c.browser
	c.mu.Unlock()
	if attempt == nil {
		return nil, errNoSignIn()
	}
	select {
	case url := <-attempt.url:
		return api.OIDCStep{URL: url, Pending: true}, nil
	case <-attempt.done:
		return api.OIDCStep{Report: attempt.report}, attempt.err
	case <-time.After(pollFor):
		return api.OIDCStep{Pending: true}, nil
	case <-r.Context().Done():
		return nil, context.Cause(r.Context())
	}
}

func errNoSignIn() error {
	return problem.Refuse(http.StatusConflict, adminapi.CodeConflict, "the sign-in was canceled; start it again")
}

func (a *App) cancelOIDC(_ *http.Request, c *conn) (any, error) {
	c.replaceBrowserSignIn(nil)
	return nil, nil
}

// replaceBrowserSignIn cancels the current sign-in, and waits until it has released its port.
func (c *conn) replaceBrowserSignIn(next *browserSignIn) {
	c.mu.Lock()
	previous := c.browser
	c.browser = next
	c.mu.Unlock()
	if previous != nil {
		previous.cancel()
		<-previous.done
	}
}

// startBrowserSignIn does nothing unless the app is running.
func (a *App) startBrowserSignIn(c *conn, in api.OIDCSignIn) {
	run := a.running()
	if run == nil {
		return
	}
	ctx, cancel := context.WithCancel(run)
	attempt := &browserSignIn{cancel: cancel, url: make(chan string, 1), done: make(chan struct{}), err: errNoSignIn()}
	c.replaceBrowserSignIn(attempt)
	a.mu.Lock()
	defer a.mu.Unlock()
	if run.Err() != nil { // Run may already be waiting for its workers
		close(attempt.done)
		return
	}
	a.workers.Go(func() {
		defer close(attempt.done)
		defer cancel()
		a.reports.contain("sign-in", func() {
			var err error
			switch {
			case in.Security != "":
				err = c.giveConsent(ctx, in.Security, attempt.url)
			case in.Test:
				attempt.report, err = c.testSignIn(ctx, in.Identity, attempt.url)
			default:
				err = c.signInWithBrowser(ctx, in.Identity, attempt.url)
			}
			if err == nil || ctx.Err() == nil {
				attempt.err = err
			}
		})
	})
}

func (c *conn) signInWithBrowser(ctx context.Context, identity string, urls chan<- string) error {
	cl, err := c.client(c.via(), "")
	if err != nil {
		return err
	}
	renewal := newRenewalSecret()
	me, err := cl.SignInWithBrowser(ctx, identity, renewal, func(url string) error {
		urls <- url
		return nil
	})
	if err != nil {
		return err
	}
	c.signing.Lock()
	defer c.signing.Unlock()
	if me.Grant == "" { // the provider issues no refresh tokens
		renewal = ""
	}
	return c.signedIn(ctx, credential{Token: me.Bearer, Session: true, Renewal: renewal, Issued: c.now()}, me)
}

// testSignIn runs a test sign-in with the current credential, which it does not change.
func (c *conn) testSignIn(ctx context.Context, identity string, urls chan<- string) (*signinapi.SignInReport, error) {
	cl, err := c.signedInClient(ctx)
	if err != nil {
		return nil, err
	}
	report, err := cl.TestSignInWithBrowser(ctx, identity, func(url string) error {
		urls <- url
		return nil
	})
	return &report, err
}

// giveConsent signs the user in at the provider of a security definition. The cluster stores the result.
func (c *conn) giveConsent(ctx context.Context, security string, urls chan<- string) error {
	c.mu.Lock()
	saved := c.saved
	c.mu.Unlock()
	if saved.ReadOnly {
		return problem.Refuse(http.StatusForbidden, api.CodeReadOnly, "the connection to %s is read-only; nothing was sent", saved.Name)
	}
	cl, err := c.signedInClient(ctx)
	if err != nil {
		return err
	}
	return cl.ConsentWithBrowser(ctx, security, func(url string) error {
		urls <- url
		return nil
	})
}

func (c *conn) signedInClient(ctx context.Context) (*client.Client, error) {
	c.renewIfDue(ctx, "")
	token, err := c.token(ctx)
	if err != nil {
		return nil, err
	}
	return c.client(c.via(), token)
}

// signInToDirectory signs in with the password of an LDAP provider's user.
func (c *conn) signInToDirectory(ctx context.Context, cl *client.Client, in api.SignIn) error {
	renewal := newRenewalSecret()
	me, err := cl.Call(ctx, signinapi.SignInOp, wire.WithBody(signinapi.SignIn{Identity: in.Identity, Account: in.Account, Password: in.Password, Token: true, Renewal: renewal}))
	if err != nil {
		return err
	}
	return c.signedIn(ctx, credential{Token: me.Bearer, Session: true, Renewal: renewal, Issued: c.now()}, me)
}
