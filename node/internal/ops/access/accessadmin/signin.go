package accessadmin

import (
	"net/http"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/access"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/signinapi"
	"signalbox.internal/odb"
)

// firstAdmin is the default name of the account that claims a cluster.
const firstAdmin = "admin"

// The length of a renewal secret, in bytes.
const (
	minRenewalSecret = 32
	maxRenewalSecret = 200
)

func (h Handlers) me(c *endpoint.Call, _ wire.None) (signinapi.Me, error) {
	return h.Access.Me(c), nil
}

func (h Handlers) signIn(c *endpoint.Call, req wire.Body[signinapi.SignIn]) (signinapi.Me, error) {
	in := req.Body
	if !access.SameOrigin(c.Request) {
		return signinapi.Me{}, endpoint.Reject(http.StatusForbidden, api.CodeForbidden, "cross-site sign-in requests are not allowed")
	}
	if err := checkRenewable(in); err != nil {
		return signinapi.Me{}, err
	}
	if in.Identity != "" {
		return h.Access.SignInDirectory(c, in)
	}
	if in.Bearer != "" {
		return h.Access.SignInBearer(c, in)
	}
	return h.Access.SignInPassword(c, in)
}

func checkRenewalSecret(pointer, secret string, faults *odb.Faults) {
	if len(secret) < minRenewalSecret || len(secret) > maxRenewalSecret {
		faults.Add(pointer, "must be a random text of %d to %d bytes", minRenewalSecret, maxRenewalSecret)
	}
}

// checkRenewable validates the part of a sign-in request that asks for a renewable token.
func checkRenewable(in signinapi.SignIn) error {
	if in.Renewal == "" {
		return nil
	}
	var faults odb.Faults
	checkRenewalSecret("/renewal", in.Renewal, &faults)
	if !in.Token {
		faults.Add("/renewal", "requires token=true; browser sessions cannot be renewed")
	}
	return faults.Err("sign in", "")
}

func (h Handlers) renew(c *endpoint.Call, req wire.Body[signinapi.RenewSignIn]) (signinapi.Me, error) {
	in := req.Body
	var faults odb.Faults
	checkRenewalSecret("/renewal", in.Renewal, &faults)
	checkRenewalSecret("/next", in.Next, &faults)
	if in.Next == in.Renewal {
		faults.Add("/next", "must differ from renewal")
	}
	if err := faults.Err("renew sign-in", ""); err != nil {
		return signinapi.Me{}, err
	}
	return h.Access.Renew(c, in)
}

func (h Handlers) signOut(c *endpoint.Call, in signinapi.SignOutInput) (wire.None, error) {
	return wire.None{}, h.Access.SignOut(c, in.Revoke)
}

func (h Handlers) changePassword(c *endpoint.Call, req wire.Body[signinapi.ChangePassword]) (wire.None, error) {
	in := req.Body
	if c.Caller.Local {
		return wire.None{}, endpoint.Reject(http.StatusBadRequest, api.CodeNotApplicable, "the node's local token does not belong to an account; to set an account's password, update the account as an administrator")
	}
	if c.Caller.Provider != "" {
		return wire.None{}, endpoint.Reject(http.StatusBadRequest, api.CodeNotApplicable, "change your password at the identity provider %s", c.Caller.Provider)
	}
	c.About("account", c.Caller.Account)
	if in.Password == "" {
		return wire.None{}, odb.Faults{{Pointer: "/password", Message: "is required; only an administrator can remove a password"}}.Err("change", "password")
	}
	return wire.None{}, h.Access.ChangePassword(c, in)
}

func (h Handlers) newClaimCode(c *endpoint.Call, _ wire.None) (signinapi.ClaimCode, error) {
	code, err := h.Access.NewClaimCode(c.Context())
	if err != nil {
		return signinapi.ClaimCode{}, err
	}
	c.Audit("claim code made")
	return code, nil
}

// claimCluster creates the first administrator for the holder of the code.
func (h Handlers) claimCluster(c *endpoint.Call, req wire.Body[signinapi.Claim]) (signinapi.Claimed, error) {
	in := req.Body
	if !access.SameOrigin(c.Request) {
		return signinapi.Claimed{}, endpoint.Reject(http.StatusForbidden, api.CodeForbidden, "cross-site claim requests are not allowed")
	}
	if err := h.Access.CheckClaimCode(c, in.Code); err != nil {
		return signinapi.Claimed{}, err
	}
	name := odb.CleanName(in.Name)
	if name == "" {
		name = firstAdmin
	}
	var faults odb.Faults
	checkAccountName(name, &faults)
	if err := faults.Err("claim cluster", ""); err != nil {
		return signinapi.Claimed{}, err
	}
	hash, err := h.Access.Hash(c.Context(), in.Password)
	if err != nil {
		return signinapi.Claimed{}, err
	}
	return h.Access.Claim(c, name, hash, in.Session)
}
