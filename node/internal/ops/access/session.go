package access

import (
	"context"
	"crypto/subtle"
	"errors"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/platform/boundedmap"
	"signalbox.internal/node/internal/platform/identity"
	"signalbox.internal/node/internal/platform/secondfactor"
	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/node/wire/signinapi"
	"signalbox.internal/odb"
)

const (
	sessionLife   = 12 * time.Hour
	sessionIdle   = time.Hour
	maxSessions   = 10_000
	maxPerAccount = 20
)

// session is a browser that has signed in.
type session struct {
	account string
	token   string // hash of the token that it was opened with; empty: it was a password
	csrf    string
	expires time.Time
	opened  time.Time
	hash    string    // of its secret
	row     odb.Token // if it was opened with a password; see sessionrow.go

	// Guarded by sessions.mu.
	seen     time.Time
	pending  bool   // row is not stored yet
	password string // credentialVersion at sign-in: another one ends the session, on every node
}

// sessions lives in the node's memory: a restart signs everybody out.
type sessions struct {
	now    func() time.Time
	mu     sync.Mutex
	byHash map[string]*session
}

func newSessions(now func() time.Time) *sessions {
	return &sessions{now: now, byHash: map[string]*session{}}
}

// open starts a session and returns its secret, which starts with prefix.
func (s *sessions) open(prefix string, one session) (string, *session) {
	value, _ := security.NewToken()
	value = prefix + value
	one.hash = security.HashToken(value)
	one.csrf, _ = security.NewToken()
	s.mu.Lock()
	defer s.mu.Unlock()
	now := s.now()
	s.makeRoom(one.account, now)
	one.opened, one.seen = now, now
	if end := now.Add(sessionLife); one.expires.IsZero() || end.Before(one.expires) {
		one.expires = end
	}
	s.byHash[one.hash] = &one
	return value, &one
}

// makeRoom drops what has ended and, of an account with many sessions, the one
// that was not seen for longest.
func (s *sessions) makeRoom(account string, now time.Time) {
	count, oldest := 0, ""
	for hash, x := range s.byHash {
		if !s.alive(x, now) {
			delete(s.byHash, hash)
			continue
		}
		if x.account == account {
			count++
			if oldest == "" || x.seen.Before(s.byHash[oldest].seen) {
				oldest = hash
			}
		}
	}
	if count >= maxPerAccount {
		delete(s.byHash, oldest)
	}
	boundedmap.Trim(s.byHash, maxSessions, func(x *session) bool { return x.account == account })
}

func (s *sessions) alive(x *session, now time.Time) bool {
	return now.Before(x.expires) && now.Sub(x.seen) < sessionIdle
}

// find returns the session of a cookie's value and marks it as seen.
func (s *sessions) find(value string) (*session, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	x, ok := s.byHash[security.HashToken(value)]
	if !ok || !s.alive(x, s.now()) {
		return nil, false
	}
	x.seen = s.now()
	return x, true
}

// end ends one session.
func (s *sessions) end(x *session) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.byHash, x.hash)
}

// endAll ends every session of an account.
func (s *sessions) endAll(account string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for hash, x := range s.byHash {
		if x.account == account {
			delete(s.byHash, hash)
		}
	}
}

// bySession finds out who a browser is. What changes something needs the CSRF
// token too, and an Origin of our own when the browser tells one.
func (a *Manager) bySession(c *endpoint.Call, value string) (endpoint.Caller, error) {
	x, ok := a.sessions.find(value)
	if !ok {
		c.Server.CountDenied("session")
		return endpoint.Caller{}, a.unauthorized(c, "the session has ended; sign in again")
	}
	c.Notes.Tried = x.account
	if c.Method != http.MethodGet && !IsOwnPage(c.Request) {
		token := c.Header.Get("X-CSRF-Token")
		if subtle.ConstantTimeCompare([]byte(token), []byte(x.csrf)) != 1 || !SameOrigin(c.Request) {
			c.Server.CountDenied("csrf")
			return endpoint.Caller{}, endpoint.Reject(http.StatusForbidden, api.CodeForbidden, "the X-CSRF-Token header does not match the session; GET %s/me returns the token", api.Prefix)
		}
	}
	if x.token != "" {
		return a.byTokensSession(c, x)
	}
	return a.byPasswordSession(c, x)
}

// stateOf returns the fields of a session that can change.
func (s *sessions) stateOf(x *session) (password string, pending bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return x.password, x.pending
}

// byTokensSession finds out who a browser is that signed in with a token. A session
// whose token is gone goes as well: its cookie must not count as guessing.
func (a *Manager) byTokensSession(c *endpoint.Call, x *session) (endpoint.Caller, error) {
	who, err := a.byToken(c, x.token)
	if err == nil {
		err = a.checkSignOut(c, x)
	}
	if p, ok := errors.AsType[*api.Problem](err); ok && p.Status == http.StatusUnauthorized {
		a.sessions.end(x)
	}
	who.Session, who.Expires = x, x.expires
	return who, err
}

// ownPage marks the context of a request that a page of this node makes.
type ownPage struct{}

// FromOwnPage marks a request as made by a page of this very origin: whoever serves
// the pages has seen to that, so a session needs no CSRF token for it.
func FromOwnPage(r *http.Request) *http.Request {
	return r.WithContext(context.WithValue(r.Context(), ownPage{}, true))
}

// IsOwnPage reports whether [FromOwnPage] has marked the request.
func IsOwnPage(r *http.Request) bool { return r.Context().Value(ownPage{}) != nil }

// SameOrigin reports whether the request has no Origin header, or one that names this host.
func SameOrigin(r *http.Request) bool {
	origin := r.Header.Get("Origin")
	if origin == "" {
		return true
	}
	u, err := url.Parse(origin)
	return err == nil && u.Scheme == "https" && u.Host == r.Host
}

// SignInPassword signs in a local account. Incorrect passwords throttle the address and lock the account.
func (a *Manager) SignInPassword(c *endpoint.Call, in signinapi.SignIn) (signinapi.Me, error) {
	name := odb.CleanName(in.Account)
	if odb.CheckName(name) != nil {
		name = "" // no account has it, and the guard keeps no text of any length
	}
	account, err := a.verifySignIn(c, name, in)
	if err != nil {
		return signinapi.Me{}, err
	}
	c.Notes.Tried = account.Name
	var me signinapi.Me
	switch {
	case in.Renewal != "":
		me, err = a.signInRenewable(c, account, in.Renewal)
	case in.Token:
		me, err = a.signInToken(c, account)
	default:
		me, err = a.signInBrowser(c, account)
	}
	if odb.KindOf(err) == odb.Unavailable {
		return a.signInDuringOutage(c, account, in.Token), nil
	}
	return me, err
}

// SignInBearer opens a session for a bearer token, so that a page need not store the token.
func (a *Manager) SignInBearer(c *endpoint.Call, in signinapi.SignIn) (signinapi.Me, error) {
	if in.Account != "" || in.Password != "" || in.Token {
		return signinapi.Me{}, endpoint.Reject(http.StatusBadRequest, api.CodeBadRequest, "provide either a bearer token or an account and password, not both")
	}
	bearer := strings.TrimSpace(in.Bearer)
	if isRenewable(bearer) { // the session would outlive the token's 12 hours
		return signinapi.Me{}, endpoint.Reject(http.StatusForbidden, api.CodeForbidden, "a renewable token cannot open a browser session; sign in with the password")
	}
	if strings.HasPrefix(bearer, outagePrefix) {
		return signinapi.Me{}, endpoint.Reject(http.StatusForbidden, api.CodeForbidden, "a token that was issued during an ODB outage cannot open a browser session; sign in with the password")
	}
	hash := security.HashToken(bearer)
	who, err := a.byToken(c, hash)
	if err != nil {
		return signinapi.Me{}, err
	}
	if who.Local { // it is new at each start of the node, and is nobody's account
		return signinapi.Me{}, endpoint.Reject(http.StatusForbidden, api.CodeForbidden, "the node's local token is only for clients on its host; sign in with an account's token")
	}
	c.Notes.Tried = who.Account
	c.About("account", who.Account)
	x := a.openSession(c, session{account: who.Account, token: hash, expires: who.Expires})
	return signinapi.Me{Account: who.Account, Role: who.Role, Token: who.Token, Expires: &x.expires, CSRF: x.csrf}, nil
}

// openSession opens a session and gives its cookie to the browser.
func (a *Manager) openSession(c *endpoint.Call, s session) *session {
	value, x := a.sessions.open("", s)
	http.SetCookie(c.Writer, &http.Cookie{
		Name: cookieName(c.Request), Value: value, Path: "/", Secure: true, HttpOnly: true,
		SameSite: http.SameSiteStrictMode, MaxAge: int(sessionLife.Seconds()),
	})
	a.env.Log.InfoContext(c.Context(), "signed in", "cid", c.CID(), "account", x.account, "addr", c.Addr())
	return x
}

// decoyHash makes signing in to an account that does not exist take as long.
const decoyHash = "$argon2id$v=19$m=19456,t=2,p=1$AAAAAAAAAAAAAAAAAAAAAA$AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA"

// verify returns the account when the password and the code of its second factor, if it
// has one, are right and it may sign in. The guard is asked while a place for hashing is held,
// so that not even many tries at the same moment get past it.
func (a *Manager) verify(c *endpoint.Call, name, password, code string) (odb.Account, error) {
	done, err := a.hashSlot(c.Context())
	if err != nil {
		return odb.Account{}, err
	}
	defer done()
	if err := a.CheckThrottle(c); err != nil {
		return odb.Account{}, err
	}
	wait, failures, err := a.locks.left(c.Context(), name)
	if err != nil {
		return odb.Account{}, err
	}
	if wait > 0 { // the password is not even looked at: right and wrong are refused alike
		c.Server.CountDenied("locked")
		if _, err := a.env.Store.Account(c.Context(), name); err == nil {
			c.About("account", name)
		}
		return odb.Account{}, refuseLocked(wait)
	}
	account, err := a.Account(c, name)
	if err != nil && odb.KindOf(err) != odb.NotFound && odb.KindOf(err) != odb.Invalid {
		return odb.Account{}, err
	}
	if err == nil { // else the name may be a password in the wrong field
		c.About("account", name)
	}
	hash := decoyHash
	if err == nil && account.Password != "" && !account.Disabled {
		hash = secondfactor.Parse(account.Password).Hash
	}
	if !checkPassword(hash, password) || hash == decoyHash {
		a.countFailure(c, name, "password")
		return odb.Account{}, endpoint.RejectWith(http.StatusUnauthorized, api.CodeUnauthorized, identity.WrongLogin.New())
	}
	if err := a.verifyCode(c, account, code); err != nil {
		return odb.Account{}, err
	}
	if failures {
		if err := a.locks.forget(c.Context(), name); err != nil && odb.KindOf(err) != odb.Unavailable {
			return odb.Account{}, err
		}
	}
	return account, nil
}

// signInToken signs in a program that is no browser.
func (a *Manager) signInToken(c *endpoint.Call, account odb.Account) (signinapi.Me, error) {
	secret, t, err := a.mint(c, account)
	if err != nil {
		return signinapi.Me{}, err
	}
	c.Caller.Account, c.Caller.Role = account.Name, account.Role
	c.Audit("token created", "subject", t.Account, "token", t.ID, "role", string(t.Role))
	return signinapi.Me{Account: account.Name, Role: account.Role, Token: t.ID, Expires: &t.Expires, Bearer: secret}, nil
}

// mint makes a token of an account that has just signed in, as long as a session.
func (a *Manager) mint(c *endpoint.Call, account odb.Account) (string, odb.Token, error) {
	secret, hash := security.NewToken()
	expires := a.env.Now().UTC().Truncate(time.Second).Add(sessionLife)
	t := odb.Token{ID: odb.NewID(), Account: account.Name, Role: account.Role, Note: signInNote, Hash: hash, Expires: expires}
	if err := a.env.Store.CreateToken(c.Context(), t); err != nil {
		return "", odb.Token{}, err
	}
	return secret, t, a.confirmCredentials(c, account, t)
}

// SignOut ends the caller's session or revokes its token. A token that opened a session may be in use
// elsewhere, so it is revoked only if revoke is set.
func (a *Manager) SignOut(c *endpoint.Call, revoke bool) error {
	revoke = revoke || c.Caller.Provider != "" // the token was created for this session
	if x := sessionOf(c); x != nil && x.token == "" {
		_ = a.env.Store.DeleteToken(c.Context(), x.row.ID) //nolint:errcheck // the row is useless without the session, and expires
	} else if c.Caller.Token != "" && (c.Caller.Session == nil || revoke) {
		if err := a.RevokeToken(c, c.Caller.Token); err != nil || c.Caller.Session == nil {
			return err
		}
	}
	if c.Caller.Session == nil {
		return endpoint.Reject(http.StatusBadRequest, api.CodeNotApplicable, "the node's local token has no session to sign out of")
	}
	a.sessions.end(sessionOf(c))
	if cookie, err := sessionCookie(c.Request); err == nil {
		http.SetCookie(c.Writer, &http.Cookie{Name: cookie.Name, Path: "/", Secure: true, HttpOnly: true, SameSite: http.SameSiteStrictMode, MaxAge: -1})
	}
	return nil
}
