package accessadmin

import (
	"errors"
	"net/http"

	"signalbox.internal/node/api"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/access"
	"signalbox.internal/node/internal/platform/secondfactor"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/accessapi"
	"signalbox.internal/node/wire/signinapi"
	"signalbox.internal/odb"
)

func secondFactorOf(account odb.Account) accessapi.SecondFactor {
	s := secondfactor.Parse(account.Password)
	return accessapi.SecondFactor{Available: access.HasLocalPassword(s), Enrolled: s.Enrolled(), Required: s.Required(), RecoveryCodes: s.RecoveryCodes()}
}

func (h Handlers) showSecondFactor(c *endpoint.Call, _ wire.None) (accessapi.SecondFactor, error) {
	if c.Caller.Local {
		return accessapi.SecondFactor{}, nil
	}
	account, err := h.Access.Account(c, c.Caller.Account)
	return secondFactorOf(account), err
}

func errNoPassword(name string) error {
	return endpoint.Reject(http.StatusBadRequest, api.CodeNotApplicable, "%s has no local password; a second factor protects only sign-ins with one", name)
}

// passwordAccount returns the caller's account if it has a password.
func (h Handlers) passwordAccount(c *endpoint.Call) (odb.Account, error) {
	if c.Caller.Local {
		return odb.Account{}, errNoPassword("the node's local token")
	}
	c.About("account", c.Caller.Account)
	account, err := c.Env.Store.Account(c.Context(), c.Caller.Account)
	if err == nil && !secondFactorOf(account).Available {
		err = errNoPassword(account.Name)
	}
	return account, err
}

func (h Handlers) startEnrollment(c *endpoint.Call, _ wire.None) (base.Enrollment, error) {
	account, err := h.passwordAccount(c)
	if err != nil {
		return base.Enrollment{}, err
	}
	return h.Access.Factors().Offer(account)
}

func errWrongPassword() error {
	return access.InvalidField("/password", "is not the password of this account")
}

func (h Handlers) enableSecondFactor(c *endpoint.Call, req wire.Body[signinapi.EnableSecondFactor]) (accessapi.SecondFactor, error) {
	in := req.Body
	account, err := h.passwordAccount(c)
	if err != nil {
		return accessapi.SecondFactor{}, err
	}
	// The new code is checked first, so that a typo in it does not consume a recovery code.
	install, err := h.Access.Factors().Confirm(c.Context(), account, in.Ticket, in.Code)
	switch {
	case errors.Is(err, secondfactor.ErrInvalidTicket):
		return accessapi.SecondFactor{}, access.InvalidField("/ticket", err.Error())
	case errors.Is(err, secondfactor.ErrWrongCode):
		return accessapi.SecondFactor{}, access.InvalidField("/code", access.WrongFirstCode)
	case err != nil:
		return accessapi.SecondFactor{}, err
	}
	if _, err := h.Access.Reverify(c, in.Password, in.CurrentCode, errWrongPassword(), "/current_code"); err != nil {
		return accessapi.SecondFactor{}, err
	}
	if account, err = h.Access.ChangeOwnFactor(c, account, install); err != nil {
		return accessapi.SecondFactor{}, err
	}
	c.Audit("second factor enabled", "subject", account.Name)
	return secondFactorOf(account), nil
}

func (h Handlers) disableSecondFactor(c *endpoint.Call, req wire.Body[signinapi.DisableSecondFactor]) (accessapi.SecondFactor, error) {
	in := req.Body
	account, err := h.passwordAccount(c)
	if err != nil {
		return accessapi.SecondFactor{}, err
	}
	switch status := secondFactorOf(account); {
	case status.Required:
		return accessapi.SecondFactor{}, endpoint.Reject(http.StatusConflict, api.CodeConflict, "an administrator requires a second factor for %s; you can replace it, but not remove it", account.Name)
	case !status.Enrolled:
		return accessapi.SecondFactor{}, endpoint.Reject(http.StatusConflict, api.CodeConflict, "%s has no second factor", account.Name)
	}
	if _, err := h.Access.Reverify(c, in.Password, in.Code, errWrongPassword(), "/code"); err != nil {
		return accessapi.SecondFactor{}, err
	}
	if account, err = h.Access.ChangeOwnFactor(c, account, (*secondfactor.State).Reset); err != nil {
		return accessapi.SecondFactor{}, err
	}
	c.Audit("second factor disabled", "subject", account.Name)
	return secondFactorOf(account), nil
}

func (h Handlers) requireSecondFactor(c *endpoint.Call, req wire.NameAndBody[accessapi.RequireSecondFactor]) (accessapi.Account, error) {
	in := req.Body
	name := odb.CleanName(req.Name)
	account, err := h.Access.ChangeFactor(c, name, func(s *secondfactor.State) error {
		if !access.HasLocalPassword(*s) {
			return errNoPassword(name)
		}
		s.Require(in.Required)
		return nil
	})
	if err != nil {
		return accessapi.Account{}, err
	}
	c.Audit("second factor policy changed", "subject", name, "required", in.Required)
	return shown(c, account)
}

func (h Handlers) resetSecondFactor(c *endpoint.Call, in wire.Name) (accessapi.Account, error) {
	account, err := h.Access.ChangeFactor(c, odb.CleanName(in.Name), func(s *secondfactor.State) error {
		s.Reset()
		return nil
	})
	if err != nil {
		return accessapi.Account{}, err
	}
	c.Audit("second factor reset", "subject", account.Name)
	return accountOf(account, odb.Lockout{}), h.Access.Unlock(c.Context(), account.Name)
}
