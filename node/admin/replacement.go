package admin

import (
	"net/http"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/odb"
)

func (a *API) replacementRoutes() []route {
	at := "/keys/replacement"
	return []route{
		{method: http.MethodGet, path: at, role: odb.Viewer, id: "getKeyReplacement", summary: "Get the progress of the latest replacement of the CA and all shared keys, and the credentials that must be changed separately.", answer: api.KeyReplacement{}, handle: a.getKeyReplacement},
		{
			method: http.MethodPost, path: at, effect: destructive, role: odb.Admin, id: "replaceKeys", status: http.StatusAccepted, timeout: time.Minute, body: api.ReplaceKeys{}, answer: api.KeyReplacement{}, handle: a.replaceKeys,
			summary: "Recover from a compromise: evict nodes, revoke tokens, and replace the CA and all shared keys while the cluster runs. The cluster coordinates the replacement; poll GET for progress.",
		},
	}
}

func (a *API) getKeyReplacement(c *endpoint.Call) (any, error) {
	r, err := a.cfg.Replacement.State(c.Context())
	if err != nil {
		return nil, err
	}
	return a.withExposed(c, r)
}

func (a *API) replaceKeys(c *endpoint.Call) (any, error) {
	in, err := decode[api.ReplaceKeys](c)
	if err != nil {
		return nil, err
	}
	r, err := a.cfg.Replacement.Begin(c.Context(), in, c.Caller.Account, c.Caller.CredentialID())
	if err != nil {
		return nil, err
	}
	c.Audit("replacement of keys begun", "authority", r.Authority, "without", strings.Join(in.Without, ", "), "tokens_ended", r.Tokens)
	return a.withExposed(c, r)
}

// withExposed adds what whoever has a node's folder knows and new keys do not change.
func (a *API) withExposed(c *endpoint.Call, r api.KeyReplacement) (any, error) {
	snap, err := c.Readable()
	if err != nil {
		return nil, err
	}
	eachSecret(snap, func(def odb.Definition, _, _ string) {
		if key := def.Key(); !slices.Contains(r.Secrets, key) {
			r.Secrets = append(r.Secrets, key)
		}
	})
	if info, err := a.cfg.Store.Info(c.Context()); err == nil && slices.Contains([]string{"postgres", "mysql", "oracle"}, info.Kind) {
		r.ODB = info.Where
	}
	return r, nil
}
