package admin

import (
	"errors"
	"net/http"
	"strconv"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/odb"
)

// Access is who may use the API as the ODB last said it, for the time without
// the ODB; *lastgood.Access is one.
type Access interface {
	Account(name string) (odb.Account, error)
	TokenByHash(hash string) (odb.Token, error)
	ListAccounts() []odb.Account
	ListTokens() []odb.Token
}

// lastAccess returns what stands in for the ODB's accounts when err says that it
// is away; nil when the ODB has spoken, or when there is nothing.
func (a *API) lastAccess(c *endpoint.Call, err error) Access {
	if a.cfg.LastAccess == nil || odb.KindOf(err) != odb.Unavailable || c.Context().Err() != nil {
		return nil
	}
	last := a.cfg.LastAccess()
	if last != nil && c.Method == http.MethodGet {
		c.MarkStale()
	}
	return last
}

// token finds a token by its hash, in the ODB or as it was last read.
func (a *API) token(c *endpoint.Call, hash string) (odb.Token, error) {
	t, err := a.cfg.Store.TokenByHash(c.Context(), hash)
	if last := a.lastAccess(c, err); last != nil {
		return last.TokenByHash(hash)
	}
	return t, err
}

// account finds an account by name, in the ODB or as it was last read.
func (a *API) account(c *endpoint.Call, name string) (odb.Account, error) {
	account, err := a.cfg.Store.Account(c.Context(), name)
	if last := a.lastAccess(c, err); last != nil {
		return last.Account(name)
	}
	return account, err
}

// unavailable makes the problem of a call that needs the ODB while it is away.
// Where the ODB is, and what its driver says, is for the log.
func unavailable(err error) *api.Problem {
	if full, ok := errors.AsType[*odb.Unwritable](err); ok {
		return endpoint.Reject(http.StatusServiceUnavailable, api.CodeUnavailable, "the ODB is not accepting changes: %s; nothing was changed", full.Why)
	}
	const goesOn = "; the node continues to serve its last known good configuration"
	detail := "the ODB is unreachable" + goesOn + ". Check the current state before retrying a change"
	if away, ok := errors.AsType[*odb.Away](err); ok {
		detail = "this request requires the ODB, which has been " + awayBecause(away) + "; nothing was changed" + goesOn
	}
	p := endpoint.Reject(http.StatusServiceUnavailable, api.CodeUnavailable, "%s", detail)
	p.RetryAfter = 5 * time.Second
	return p
}

func knownAway(err error) bool {
	_, ok := errors.AsType[*odb.Away](err)
	return ok
}

func awayBecause(away *odb.Away) string {
	since := " since " + away.Since.UTC().Format(time.RFC3339)
	b, behind := errors.AsType[*odb.Behind](away.Err)
	switch {
	case behind && b.Missing != "":
		return "unavailable" + since + " because its file is missing"
	case behind:
		return "at revision " + strconv.FormatInt(b.At, 10) + since + ", behind revision " + strconv.FormatInt(b.Known, 10) + " of this node"
	}
	return "unavailable" + since
}
