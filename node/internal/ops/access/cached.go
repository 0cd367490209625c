package access

import (
	"net/http"

	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/odb"
)

// Cache has the accounts and tokens as they were last read from the ODB; *lastgood.Access implements it.
type Cache interface {
	Account(name string) (odb.Account, error)
	TokenByHash(hash string) (odb.Token, error)
	ListAccounts() []odb.Account
	ListTokens() []odb.Token
}

// Cached returns the cache if err reports that the ODB is unavailable. Otherwise, or without a cache, it returns nil.
func (a *Manager) Cached(c *endpoint.Call, err error) Cache {
	if a.cfg.Cache == nil || odb.KindOf(err) != odb.Unavailable || c.Context().Err() != nil {
		return nil
	}
	last := a.cfg.Cache()
	if last != nil && c.Method == http.MethodGet {
		c.MarkStale()
	}
	return last
}

// token finds a token by its hash, in the ODB or as it was last read.
func (a *Manager) token(c *endpoint.Call, hash string) (odb.Token, error) {
	t, err := a.env.Store.TokenByHash(c.Context(), hash)
	if last := a.Cached(c, err); last != nil {
		return last.TokenByHash(hash)
	}
	return t, err
}

// Account returns an account from the ODB, or from the cache while that is unavailable.
func (a *Manager) Account(c *endpoint.Call, name string) (odb.Account, error) {
	account, err := a.env.Store.Account(c.Context(), name)
	if last := a.Cached(c, err); last != nil {
		return last.Account(name)
	}
	return account, err
}
