package accessadmin

import (
	"strconv"
	"strings"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/access"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/accessapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/message"
)

var accountNameReserved = message.Template{Code: "account_name_reserved", Text: "the name {name} is reserved for Signalbox itself in the change log; choose another"}

func accountOf(a odb.Account, l odb.Lockout) accessapi.Account {
	out := accessapi.Account{Name: a.Name, Role: a.Role, HasPassword: a.Password != "", Disabled: a.Disabled, Created: a.Created}
	if status := secondFactorOf(a); status.Available {
		out.SecondFactor = &status
	}
	if l.Left > 0 {
		out.LockedUntil = &l.Until
	}
	if out.Identity = access.ProviderOf(a); out.Identity != "" {
		out.HasPassword, out.LockedUntil = false, nil
	}
	return out
}

func (h Handlers) listAccounts(c *endpoint.Call, _ wire.None) (api.List[accessapi.Account], error) {
	all, err := c.Env.Store.ListAccounts(c.Context())
	if last := h.Access.Cached(c, err); last != nil {
		all, err = last.ListAccounts(), nil
	}
	if err != nil {
		return api.List[accessapi.Account]{}, err
	}
	lockouts, err := c.Env.Store.ListLockouts(c.Context())
	if err != nil && odb.KindOf(err) != odb.Unavailable {
		return api.List[accessapi.Account]{}, err
	}
	locks := map[string]odb.Lockout{}
	for _, l := range lockouts {
		locks[l.Account] = l
	}
	items := make([]accessapi.Account, len(all))
	for i, x := range all {
		items[i] = accountOf(x, locks[x.Name])
	}
	return api.List[accessapi.Account]{Items: items}, nil
}

func (h Handlers) createAccount(c *endpoint.Call, req wire.Body[accessapi.CreateAccount]) (accessapi.Account, error) {
	in := req.Body
	account := odb.Account{Name: odb.CleanName(in.Name), Role: in.Role}
	var faults odb.Faults
	checkAccountName(account.Name, &faults)
	checkRole(in.Role, &faults)
	if err := faults.Err("create account", ""); err != nil {
		return accessapi.Account{}, err
	}
	if in.Password != "" {
		hash, err := h.Access.Hash(c.Context(), in.Password)
		if err != nil {
			return accessapi.Account{}, err
		}
		account.Password = hash
	}
	if err := h.Access.CreateAccount(c.Context(), account); err != nil {
		return accessapi.Account{}, err
	}
	c.Audit("account created", "subject", account.Name, "role", string(account.Role))
	made, err := c.Env.Store.Account(c.Context(), account.Name)
	if err != nil {
		return accessapi.Account{}, err
	}
	h.Access.RecordProvisioning(c, made, true)
	return accountOf(made, odb.Lockout{}), nil
}

func checkAccountName(name string, faults *odb.Faults) {
	if err := odb.CheckName(name); err != nil {
		faults.Report("/name", message.Of(err))
	}
	if reserved(name) {
		faults.Report("/name", accountNameReserved.New("name", strconv.Quote(name)))
	}
}

// reserved reports whether a name is one that the product writes into the
// change log as the actor.
func reserved(name string) bool {
	lower := strings.ToLower(name)
	return lower == "local" || lower == "node" || strings.HasPrefix(lower, "node ")
}

func checkRole(r odb.Role, faults *odb.Faults) {
	if r.Level() == 0 {
		faults.Add("/role", "invalid role %.40q; expected viewer, support, operator, developer or admin", r)
	}
}

func (h Handlers) updateAccount(c *endpoint.Call, req wire.NameAndBody[accessapi.UpdateAccount]) (accessapi.Account, error) {
	in := req.Body
	var faults odb.Faults
	checkRole(in.Role, &faults)
	if err := faults.Err("update account", req.Name); err != nil {
		return accessapi.Account{}, err
	}
	var hash string
	if in.Password != nil && *in.Password != "" {
		var err error
		if hash, err = h.Access.Hash(c.Context(), *in.Password); err != nil {
			return accessapi.Account{}, err
		}
	}
	account, err := h.Access.UpdateAccount(c, odb.CleanName(req.Name), in, hash)
	if err != nil {
		return accessapi.Account{}, err
	}
	c.Audit("account changed", "subject", account.Name, "role", string(account.Role), "disabled", account.Disabled, "password", in.Password != nil)
	return shown(c, account)
}

func (h Handlers) deleteAccount(c *endpoint.Call, in wire.Name) (wire.None, error) {
	name := odb.CleanName(in.Name)
	if err := h.Access.DeleteAccount(c.Context(), name); err != nil {
		return wire.None{}, err
	}
	c.Audit("account deleted", "subject", name)
	return wire.None{}, nil
}

// shown returns an account with its lockout.
func shown(c *endpoint.Call, account odb.Account) (accessapi.Account, error) {
	l, err := c.Env.Store.Lockout(c.Context(), account.Name)
	if err != nil {
		return accessapi.Account{}, err
	}
	return accountOf(account, l), nil
}

// unlockAccount lets an account try passwords again.
func (h Handlers) unlockAccount(c *endpoint.Call, in wire.Name) (accessapi.Account, error) {
	account, err := c.Env.Store.Account(c.Context(), odb.CleanName(in.Name))
	if err != nil {
		return accessapi.Account{}, err
	}
	if err := h.Access.Unlock(c.Context(), account.Name); err != nil {
		return accessapi.Account{}, err
	}
	c.Audit("account unlocked", "subject", account.Name)
	return accountOf(account, odb.Lockout{}), nil
}

func (h Handlers) showAccountAccess(c *endpoint.Call, in wire.Name) (accessapi.AccountAccess, error) {
	return h.Access.DescribeAccess(c.Context(), odb.CleanName(in.Name))
}

func (h Handlers) signOutAccount(c *endpoint.Call, req wire.NameAndBody[accessapi.SignOutAccount]) (accessapi.SignedOutAccount, error) {
	in := req.Body
	name := odb.CleanName(req.Name)
	out, err := h.Access.SignOutAccount(c.Context(), name, in)
	if err != nil {
		return accessapi.SignedOutAccount{}, err
	}
	c.Audit("account signed out", "subject", name, "revoked", len(out.Revoked), "remaining", len(out.Remaining), "disabled", in.Disable, "created", in.Created)
	return out, nil
}
