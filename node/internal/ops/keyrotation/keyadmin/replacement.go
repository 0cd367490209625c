package keyadmin

import (
	"slices"
	"strings"

	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/keyapi"
	"signalbox.internal/odb"
)

func (h Handlers) getKeyReplacement(c *endpoint.Call, _ wire.None) (keyapi.KeyReplacement, error) {
	r, err := h.Replacement.State(c.Context())
	if err != nil {
		return keyapi.KeyReplacement{}, err
	}
	return h.withExposed(c, r)
}

func (h Handlers) replaceKeys(c *endpoint.Call, in wire.Body[keyapi.ReplaceKeys]) (keyapi.KeyReplacement, error) {
	r, err := h.Replacement.Begin(c.Context(), in.Body, c.Caller.Account, c.Caller.CredentialID())
	if err != nil {
		return keyapi.KeyReplacement{}, err
	}
	c.Audit("replacement of keys begun", "authority", r.Authority, "without", strings.Join(in.Body.Without, ", "), "tokens_ended", r.Tokens)
	return h.withExposed(c, r)
}

// withExposed adds what whoever has a node's folder knows and new keys do not change.
func (h Handlers) withExposed(c *endpoint.Call, r keyapi.KeyReplacement) (keyapi.KeyReplacement, error) {
	snap, err := c.Readable()
	if err != nil {
		return keyapi.KeyReplacement{}, err
	}
	eachSecret(snap, func(def odb.Definition, _, _ string) {
		if key := def.Key(); !slices.Contains(r.Secrets, key) {
			r.Secrets = append(r.Secrets, key)
		}
	})
	if info, err := c.Env.Store.Info(c.Context()); err == nil && slices.Contains([]string{"postgres", "mysql", "oracle"}, info.Kind) {
		r.ODB = info.Where
	}
	return r, nil
}
