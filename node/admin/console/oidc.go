package console

import (
	"net/http"
	"net/url"

	"signalbox.internal/frontend/api"
	"signalbox.internal/frontend/page"
	adminapi "signalbox.internal/node/api"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/ops/access"
	"signalbox.internal/node/internal/platform/identity"
	"signalbox.internal/node/internal/platform/oauth"
	"signalbox.internal/node/internal/platform/problem"
	"signalbox.internal/node/wire/signinapi"
)

// flowCookie holds a started OpenID Connect sign-in, which only this browser can therefore finish.
func flowCookie(r *http.Request, flow string, maxAge int) *http.Cookie {
	return &http.Cookie{
		Name: access.ConsoleCookie(r) + "-flow", Value: flow, MaxAge: maxAge, Path: "/", Secure: true, HttpOnly: true, SameSite: http.SameSiteStrictMode,
	}
}

// signInOIDC starts a sign-in, or finishes it with the provider's response.
func (c *Console) signInOIDC(w http.ResponseWriter, r *http.Request) {
	var in api.OIDCSignIn
	if !read(w, r, &in) {
		return
	}
	if in.Test || in.Security != "" {
		problem.Write(w, r, problem.Doc{Status: http.StatusBadRequest, Code: adminapi.CodeBadRequest, Detail: "the web console tests a sign-in and gives consent through the admin API"})
		return
	}
	if in.Response == "" {
		c.startOIDC(w, r, in.Identity)
		return
	}
	cleared := flowCookie(r, "", -1)
	cookie, err := r.Cookie(cleared.Name)
	if err != nil {
		problem.Write(w, r, problem.Doc{
			Status: http.StatusBadRequest, Code: adminapi.CodeBadRequest, Detail: "this browser has not started a sign-in in the last 10 minutes; start it again",
		})
		return
	}
	http.SetCookie(w, cleared)
	got := c.ask(r.Context(), r, target{
		method: http.MethodPost, path: "/session/oidc/finish", body: signinapi.FinishOIDC{Flow: cookie.Value, Response: in.Response},
	})
	if !got.good() {
		got.send(w)
		return
	}
	got.giveCookies(w)
	answer(w, api.OIDCStep{})
}

func (c *Console) startOIDC(w http.ResponseWriter, r *http.Request, provider string) {
	got := c.ask(r.Context(), r, target{
		method: http.MethodPost, path: "/session/oidc/start", body: base.StartOIDC{Identity: provider, RedirectURI: "https://" + r.Host + base.OIDCCallback},
	})
	var flow base.OIDCFlow
	if !got.read(&flow) {
		got.send(w)
		return
	}
	http.SetCookie(w, flowCookie(r, flow.Flow, int(flow.Expires.Sub(c.cfg.Now()).Seconds())))
	answer(w, api.OIDCStep{URL: flow.URL})
}

// receiveRedirect passes the provider's response to the sign-in page, or that of a test or a consent to its definition's page.
// This request comes from another site and has no cookies, so the page finishes the sign-in with a request of its own.
func (c *Console) receiveRedirect(w http.ResponseWriter, r *http.Request) {
	page.Headers(w.Header())
	w.Header().Set("Cache-Control", "no-store")
	target := "/sign-in?oidc="
	if name := identity.TestedProvider(r.URL.Query().Get("state")); name != "" {
		target = "/d/identity/" + url.PathEscape(name) + "?test="
	}
	if name := oauth.SecurityOfState(r.URL.Query().Get("state")); name != "" {
		target = "/d/security/" + url.PathEscape(name) + "?consent="
	}
	w.Header().Set("Location", "/#/c/"+c.id+target+url.QueryEscape(r.URL.RawQuery))
	w.WriteHeader(http.StatusSeeOther)
}
