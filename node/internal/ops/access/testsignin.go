package access

import (
	"context"
	"errors"
	"net/http"
	"strings"

	"signalbox.internal/node/api"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/platform/identity"
	"signalbox.internal/node/wire/signinapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/textlimit"
)

// TestSignIn runs one step of a sign-in with a provider, even a disabled one. It creates no account or token.
func (a *Manager) TestSignIn(c *endpoint.Call, name string, in signinapi.TestSignIn) (signinapi.SignInReport, error) {
	p, _ := identity.Find(a.env.Running(), name)
	if p.IdentitySpec == nil || a.cfg.Identities == nil {
		return signinapi.SignInReport{}, endpoint.Reject(http.StatusNotFound, api.CodeNotFound, "the cluster has no identity provider %.150q", name)
	}
	c.About(identity.Kind, name)
	if err := checkTestStep(p, in); err != nil {
		return signinapi.SignInReport{}, err
	}
	ctx, cancel := context.WithTimeout(c.Context(), providerTime)
	defer cancel()
	var user identity.User
	var err error
	switch {
	case p.Type == odb.IdentityLDAP:
		username := strings.TrimSpace(in.Account)
		key := directoryKey(p, username)
		if wait := a.guard.wait(key); wait > 0 {
			return signinapi.SignInReport{}, tooMany(wait)
		}
		a.guard.failed(key)
		if user, err = a.cfg.Identities.Authenticate(ctx, p, username, in.Password); err == nil {
			a.guard.good(key)
		}
	case in.Flow != "":
		user, err = a.finishTestFlow(ctx, p, in)
		if pending := devicePending(c, err); pending != nil {
			return signinapi.SignInReport{}, pending
		}
	default:
		var flow base.OIDCFlow
		if flow, err = a.cfg.Identities.StartTest(ctx, p, base.StartOIDC{RedirectURI: in.RedirectURI, Device: in.Device, Renewable: true}); err == nil {
			c.Notes.Quiet = true // the audit log records how it finishes
			return signinapi.SignInReport{Pending: &flow}, nil
		}
	}
	report := signinapi.SignInReport{Claims: user.Claims}
	if err != nil {
		report.Error = identity.Explain(err)
	} else if report, err = a.signInReport(c.Context(), p, user); err != nil {
		return signinapi.SignInReport{}, err
	}
	c.Audit("sign-in tested", "user", report.Account, "ok", report.OK)
	return report, nil
}

func checkTestStep(p identity.Provider, in signinapi.TestSignIn) error {
	steps := 0
	for _, given := range []bool{in.RedirectURI != "", in.Device, in.Flow != ""} {
		if given {
			steps++
		}
	}
	var faults odb.Faults
	switch {
	case p.Type == odb.IdentityLDAP && (steps > 0 || in.Account == ""):
		faults.Add("/account", "an LDAP provider requires account and password, and nothing else")
	case p.Type == odb.IdentityOIDC && (steps != 1 || in.Account != ""):
		faults.Add("/redirect_uri", "an OpenID Connect provider requires exactly one of redirect_uri, device and flow, and no account")
	}
	return faults.Err("test sign-in", p.Name)
}

func (a *Manager) finishTestFlow(ctx context.Context, p identity.Provider, in signinapi.TestSignIn) (identity.User, error) {
	flow, err := a.cfg.Identities.OpenTestFlow(in.Flow)
	if err != nil {
		return identity.User{}, err
	}
	if flow.Provider != p.Name {
		return identity.User{}, errors.New("the test was started with another identity provider; start it again")
	}
	return a.cfg.Identities.Finish(ctx, p, flow, in.Response)
}

// signInReport returns what [Manager.syncAccount] would decide.
func (a *Manager) signInReport(ctx context.Context, p identity.Provider, user identity.User) (signinapi.SignInReport, error) {
	all, err := a.env.Store.ListAccounts(ctx)
	if err != nil {
		return signinapi.SignInReport{}, err
	}
	account, _ := findExternal(all, p, user)
	report := signinapi.SignInReport{Account: account.Name, Role: user.Role, Renewable: user.Grant != "", Groups: user.Groups, Claims: user.Claims}
	switch {
	case account.Disabled:
		report.Error = "the account " + account.Name + " is disabled on this cluster"
	case user.Role == "":
		report.Error = identity.ExplainNoRole(p, user)
	default:
		report.OK = true
	}
	return report, nil
}

// logMissingRole logs the groups and the names of the claims of a user who gets no role.
func (a *Manager) logMissingRole(c *endpoint.Call, p identity.Provider, user identity.User) {
	if user.Role != "" {
		return
	}
	var claims, groups []string
	for _, claim := range user.Claims {
		claims = append(claims, claim.Name)
	}
	for _, group := range user.Groups {
		groups = append(groups, group.Name)
	}
	const limit = 4000 // bytes
	a.env.Log.WarnContext(c.Context(), "user of an identity provider has no role", "cid", c.CID(), "identity", p.Name,
		"user", textlimit.Prefix(user.Name, maxExternalName), "reason", identity.ExplainNoRole(p, user),
		"claims", textlimit.Prefix(strings.Join(claims, " "), limit), "groups", textlimit.Prefix(strings.Join(groups, "; "), limit))
}
