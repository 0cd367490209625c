package admin

import (
	"net/http"
	"slices"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/odb"
)

func (a *API) legacyAccess() []route {
	return slices.Concat[[]route](
		[]route{
			{method: http.MethodGet, path: "/me", role: odb.Viewer, id: "me", summary: "Get the caller's identity and role.", answer: api.Me{}, handle: a.me},
			{
				method: http.MethodPost, path: "/session", id: "signIn", status: http.StatusCreated, timeout: 15 * time.Second, body: api.SignIn{}, answer: api.Me{}, handle: a.signIn,
				summary: "Sign in with a password or bearer token. Returns a session cookie and a CSRF token to send as X-CSRF-Token with every write, or a bearer token if the token field is set. No prior authentication required.",
			},
			a.renewalRoute(),
			{
				method: http.MethodDelete, path: "/session", role: odb.Viewer, id: "signOut",
				summary: "Sign out: end the cookie session, or revoke the request's bearer token.",
				handle:  a.signOut,
				query:   []param{{"revoke", "boolean", "for a session opened with a bearer token, also revoke the token", false}},
			},
		},
		a.accountRoutes(),
		a.accountAccessRoutes(),
		a.secondFactorRoutes(),
		a.identityRoutes(),
		a.joinRoutes(),
	)
}
