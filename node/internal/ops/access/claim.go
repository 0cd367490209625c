package access

import (
	"context"
	"crypto/sha256"
	"crypto/subtle"
	"net/http"
	"strconv"
	"sync"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/platform/onetime"
	"signalbox.internal/node/wire/signinapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/message"
)

var (
	claimIncorrect = message.Template{
		Code: "claim_incorrect",
		Text: "incorrect code; use the one shown on this node's console. The code is invalidated after {count} failed attempts",
	}
	claimExpired = message.Template{
		Code: "claim_expired",
		Text: "the node has no valid claim code: a code expires after {life} or {count} failed attempts. To generate a new one, run signalbox claim --new-code on the node's host",
	}
)

// The one-time code is valid for so long, and void after so many wrong ones.
const (
	claimLife     = time.Hour
	maxClaimTries = 10
)

// claimCode is the node's one-time code; only its hash is kept, in memory.
type claimCode struct {
	now     func() time.Time
	mu      sync.Mutex
	hash    [sha256.Size]byte
	expires time.Time // zero: there is no code
	wrong   int
}

// renew makes a code and forgets the one before.
func (k *claimCode) renew() (string, time.Time) {
	code := onetime.New()
	k.mu.Lock()
	defer k.mu.Unlock()
	k.hash, k.wrong, k.expires = sha256.Sum256([]byte(onetime.Normalize(code))), 0, k.now().Add(claimLife)
	return code, k.expires
}

// try reports whether there is a code, and whether it is this one. Wrong ones are
// counted; the last that is allowed makes the code void.
func (k *claimCode) try(code string) (there, right bool) {
	hash := sha256.Sum256([]byte(onetime.Normalize(code)))
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.expires.IsZero() || !k.now().Before(k.expires) {
		k.expires = time.Time{}
		return false, false
	}
	if subtle.ConstantTimeCompare(hash[:], k.hash[:]) == 1 {
		return true, true
	}
	if k.wrong++; k.wrong >= maxClaimTries {
		k.expires = time.Time{}
	}
	return true, false
}

// void forgets the code.
func (k *claimCode) void() {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.expires = time.Time{}
}

// NewClaimCode makes a one-time code with which the first administrator gets a
// password, and makes the one before void. The caller shows it to whoever is at
// the node, and to nobody else. A Conflict says that the cluster is claimed.
func (a *Manager) NewClaimCode(ctx context.Context) (signinapi.ClaimCode, error) {
	claimed, err := a.claimed(ctx)
	if err != nil {
		return signinapi.ClaimCode{}, err
	}
	if claimed {
		a.claim.void()
		return signinapi.ClaimCode{}, odb.Errorf(odb.Conflict, "create claim code", "", "%s", claimedAlready)
	}
	code, expires := a.claim.renew()
	return signinapi.ClaimCode{Code: code, Expires: expires.UTC().Truncate(time.Second)}, nil
}

const claimedAlready = "the cluster is already claimed: an account has a password; sign in with it, or ask an administrator to create an account for you"

// claimed reports whether any account has a password.
func (a *Manager) claimed(ctx context.Context) (bool, error) {
	all, err := a.env.Store.ListAccounts(ctx)
	for _, x := range all {
		if x.Password != "" {
			return true, nil
		}
	}
	return false, err
}

// Claim creates the first administrator with a password hash and signs it in, as a browser or with a token.
// The caller must have passed [Manager.CheckClaimCode].
func (a *Manager) Claim(c *endpoint.Call, name, hash string, browser bool) (signinapi.Claimed, error) {
	a.accounts.Lock()
	defer a.accounts.Unlock()
	if err := a.checkDistinct(c.Context(), "claim account", name); err != nil {
		return signinapi.Claimed{}, err
	}
	account, err := a.env.Store.ClaimAccount(c.Context(), name, hash)
	if odb.KindOf(err) == odb.Conflict {
		a.claim.void()
		return signinapi.Claimed{}, endpoint.Reject(http.StatusConflict, api.CodeConflict, claimedAlready)
	}
	if err != nil {
		return signinapi.Claimed{}, err
	}
	a.claim.void()
	c.Caller.Account, c.Caller.Role = account.Name, account.Role
	c.Audit("cluster claimed", "subject", account.Name, "role", string(account.Role))
	return a.claimedAs(c, account, browser)
}

// CheckClaimCode rejects an incorrect code. Failures throttle the address and eventually invalidate the code.
func (a *Manager) CheckClaimCode(c *endpoint.Call, code string) error {
	if err := a.CheckThrottle(c); err != nil {
		return err
	}
	there, right := a.claim.try(code)
	if right {
		return nil
	}
	a.CountGuess(c, "claim")
	if there {
		return endpoint.RejectWith(http.StatusForbidden, api.CodeForbidden, claimIncorrect.New("count", strconv.Itoa(maxClaimTries)))
	}
	claimed, err := a.claimed(c.Context())
	if err != nil {
		return err
	}
	if claimed {
		return endpoint.Reject(http.StatusConflict, api.CodeConflict, claimedAlready)
	}
	return endpoint.RejectWith(http.StatusForbidden, api.CodeForbidden, claimExpired.New("life", claimLife.String(), "count", strconv.Itoa(maxClaimTries)))
}

// claimedAs signs the new administrator in. The cluster is claimed by now: that
// the token cannot be made is no failure of the claim.
func (a *Manager) claimedAs(c *endpoint.Call, account odb.Account, browser bool) (signinapi.Claimed, error) {
	out := signinapi.Claimed{Account: account.Name, Role: account.Role}
	if browser {
		me, err := a.signInBrowser(c, account)
		if err != nil {
			me = a.signInDuringOutage(c, account, false)
		}
		out.CSRF, out.Expires = me.CSRF, me.Expires
		return out, nil
	}
	secret, t, err := a.mint(c, account)
	if err != nil {
		a.env.Log.WarnContext(c.Context(), "cluster claimed, but cannot create token", "cid", c.CID(), "error", err.Error())
		return out, nil
	}
	out.Token, out.Expires = secret, &t.Expires
	return out, nil
}
