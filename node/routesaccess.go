package node

import (
	"slices"

	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/access"
	"signalbox.internal/node/internal/ops/access/accessadmin"
	"signalbox.internal/node/internal/ops/joining/joinadmin"
	"signalbox.internal/node/internal/platform/identity"
)

// accessRoutes returns the admin routes for signing in, accounts and joining.
func (n *Node) accessRoutes() []endpoint.Route {
	return slices.Concat(
		accessadmin.Handlers{
			Access: n.accounts,
		}.Routes(),
		joinadmin.Handlers{
			Admission: n.admission,
			Upgrading: func() bool { return n.level.Upgrading() },
			Access:    n.accounts,
		}.Routes(),
	)
}

// newAccess builds the manager of accounts, tokens and sessions.
func (n *Node) newAccess(env *endpoint.Env) *access.Manager {
	return access.New(access.Config{
		Env:         env,
		Credentials: n.durable,
		Audit:       n.audit,
		Ring:        n.keyring,
		FetchKey:    n.secretSync.Fetch,
		ClusterName: n.cfg.Cluster,
		Away:        n.odbAway,
		Cache:       n.cachedAccess,
		Peers:       n.accessSync,
		Identities: identity.New(identity.Config{
			Secrets:    n.sealer,
			Cipher:     n.keyring,
			Operations: n.outgoing.Operations(),
			Now:        n.clock.Now,
		}),
		LocalTokenHash: n.localHash,
		SignInLifetime: n.cfg.SignInLifetime,
	})
}

// cachedAccess returns the accounts and tokens as they were last read, or nil.
func (n *Node) cachedAccess() access.Cache {
	if cached := n.cache.Access(); cached != nil {
		return cached
	}
	return nil
}
