package access

import (
	"context"
	"net/http"
	"slices"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/node/internal/storage/credential"
	"signalbox.internal/node/wire/signinapi"
	"signalbox.internal/odb"
)

// A session that was opened with a password has a token row, so that every node can list and revoke it. The row's
// secret is discarded, so it authenticates nothing. During an ODB outage the row is pending: the session lasts for
// outageLife, and an API client presents it as a bearer token with outagePrefix.
const (
	sessionNote  = "web console session"
	outageNote   = "sign-in during an ODB outage"
	outagePrefix = "sb_outage_"
	outageLife   = time.Hour
)

func (a *Manager) newPasswordSession(account odb.Account, note string, life time.Duration) session {
	_, hash := security.NewToken()
	row := odb.Token{ID: odb.NewID(), Account: account.Name, Note: note, Hash: hash, Expires: a.env.Now().UTC().Truncate(time.Second).Add(life)}
	return session{account: account.Name, password: credentialVersion(account), expires: row.Expires, row: row, pending: note == outageNote}
}

func (a *Manager) storeSessionRow(ctx context.Context, row odb.Token, account odb.Account) error {
	row.Role = account.Role
	if row.Role == odb.Support { // storing this role fails while a new node is starting
		row.Role = odb.Viewer
	}
	return a.env.Store.CreateToken(ctx, row)
}

// signInBrowser opens a session for an account whose password was verified.
func (a *Manager) signInBrowser(c *endpoint.Call, account odb.Account) (signinapi.Me, error) {
	s := a.newPasswordSession(account, sessionNote, sessionLife)
	if err := a.storeSessionRow(c.Context(), s.row, account); err != nil {
		return signinapi.Me{}, err
	}
	if err := a.confirmCredentials(c, account, s.row); err != nil {
		return signinapi.Me{}, err
	}
	x := a.openSession(c, s)
	return signinapi.Me{Account: account.Name, Role: account.Role, Expires: &x.expires, CSRF: x.csrf}, nil
}

// signInDuringOutage opens a session with a pending row, for a browser or as a bearer token.
func (a *Manager) signInDuringOutage(c *endpoint.Call, account odb.Account, bearer bool) signinapi.Me {
	s := a.newPasswordSession(account, outageNote, outageLife)
	me := signinapi.Me{Account: account.Name, Role: account.Role, Expires: &s.expires, OutageNode: a.env.Node}
	if bearer {
		me.Token = s.row.ID
		me.Bearer, _ = a.sessions.open(outagePrefix, s)
	} else {
		me.CSRF = a.openSession(c, s).csrf
	}
	c.Caller.Account, c.Caller.Role = account.Name, account.Role
	a.NoteUse(c, s.row.ID)
	c.Audit("signed in without the ODB", "subject", account.Name, "token", s.row.ID, "role", string(account.Role))
	return me
}

// byOutageToken does not count an unknown token as a guess, because clients try each node's address.
func (a *Manager) byOutageToken(c *endpoint.Call, token string) (endpoint.Caller, error) {
	x, ok := a.sessions.find(token)
	if !ok {
		c.Server.CountDenied("token")
		return endpoint.Caller{}, a.unauthorized(c, "a token that was issued during an ODB outage works only on the node that issued it, for one hour or until that node restarts; sign in again")
	}
	who, err := a.byPasswordSession(c, x)
	who.Token = x.row.ID
	return who, err
}

func (a *Manager) byPasswordSession(c *endpoint.Call, x *session) (endpoint.Caller, error) {
	account, err := a.usable(c, x.account)
	if err != nil {
		return endpoint.Caller{}, err
	}
	password, pending := a.sessions.stateOf(x)
	if credentialVersion(account) != password {
		c.Server.CountDenied("session")
		return endpoint.Caller{}, a.unauthorized(c, "the session has ended: the password or second factor was changed; sign in again")
	}
	if pending {
		err = a.checkSignOut(c, x)
	} else if _, err = a.token(c, x.row.Hash); odb.KindOf(err) == odb.NotFound {
		err = a.sessionRevoked(c)
	}
	if err != nil {
		return endpoint.Caller{}, err
	}
	a.NoteUse(c, x.row.ID)
	return endpoint.Caller{Account: x.account, Role: account.Role, Expires: x.expires, Session: x}, nil
}

// checkSignOut rejects a session without a row of its own if its account was signed out on any node.
func (a *Manager) checkSignOut(c *endpoint.Call, x *session) error {
	switch ended, err := a.signedOut(c.Context(), x); {
	case ended:
		return a.sessionRevoked(c)
	case odb.KindOf(err) == odb.Unavailable:
		return c.Context().Err()
	default:
		return err
	}
}

func (a *Manager) signedOut(ctx context.Context, x *session) (bool, error) {
	events, err := a.records.Events.Get(ctx, x.account)
	return credential.Predates(x.opened, events.SignedOut, a.env.Now()), err
}

func (a *Manager) sessionRevoked(c *endpoint.Call) error {
	c.Server.CountDenied("session")
	return a.unauthorized(c, "the session was revoked; sign in again")
}

// confirmOutageSignIn checks a pending session against the ODB, and either stores its row or ends it.
func (a *Manager) confirmOutageSignIn(ctx context.Context, x *session) error {
	ended, err := a.signedOut(ctx, x)
	if err != nil {
		return err
	}
	account, err := a.env.Store.Account(ctx, x.account)
	if err != nil && odb.KindOf(err) != odb.NotFound {
		return err
	}
	entry := odb.AuditEntry{
		Actor: "node " + a.env.Node, Source: "node", Action: "confirmSignIn", Subject: "account/" + x.account, Outcome: odb.AuditDone, Detail: "token " + x.row.ID,
	}
	if password, _ := a.sessions.stateOf(x); ended || account.Disabled || credentialVersion(account) != password {
		a.sessions.end(x)
		entry.Outcome, entry.Detail = odb.AuditRefused, entry.Detail+": the account was changed, deleted or signed out"
		a.cfg.Audit.Write(entry)
		return nil
	}
	if _, err = a.env.Store.TokenByHash(ctx, x.row.Hash); odb.KindOf(err) == odb.NotFound { // an earlier attempt may have succeeded
		err = a.storeSessionRow(ctx, x.row, account)
	}
	if err == nil {
		a.sessions.confirm(x)
		a.cfg.Audit.Write(entry)
	}
	return err
}

// pending returns the live sessions whose rows are not stored yet.
func (s *sessions) pending() (all []*session) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, x := range s.byHash {
		if x.pending && s.alive(x, s.now()) {
			all = append(all, x)
		}
	}
	return all
}

func (s *sessions) confirm(x *session) {
	s.mu.Lock()
	defer s.mu.Unlock()
	x.pending = false
}

// ExplainOutage extends the problem of a sign-in that needs the ODB with the methods that do not.
func ExplainOutage(c *endpoint.Call, err error, p *api.Problem) {
	signsIn := slices.Contains([]string{signinapi.SignInOp.ID, signinapi.StartOIDC.ID, signinapi.FinishOIDCOp.ID, signinapi.RenewSignInOp.ID}, c.Route.ID)
	if signsIn && odb.KindOf(err) == odb.Unavailable && p.Status == http.StatusServiceUnavailable {
		p.Detail += ". Single sign-on, renewal, recovery codes and enrollment need the ODB; sign in to a local account with its password and, if it has one, its authenticator app"
	}
}

// TokenID implements [endpoint.Session].
func (x *session) TokenID() string { return x.row.ID }

// sessionOf returns the caller's session, or nil.
func sessionOf(c *endpoint.Call) *session {
	x, _ := c.Caller.Session.(*session)
	return x
}
