// Package accessadmin handles the admin operations for sign-in, accounts and tokens.
package accessadmin

import (
	"context"

	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/access"
	"signalbox.internal/node/wire/accounts"
	"signalbox.internal/node/wire/signin"
)

// Handlers has what the operations need.
type Handlers struct {
	Access *access.Manager
	// AdmitSecondFactor returns an error unless every member supports second factors.
	AdmitSecondFactor func(ctx context.Context) error
}

// Routes returns the operations with their handlers.
func (h Handlers) Routes() []endpoint.Route {
	return []endpoint.Route{
		endpoint.Handle(signin.Me, h.me),
		endpoint.Handle(signin.SignIn, h.signIn),
		endpoint.Handle(signin.RenewSignIn, h.renew),
		endpoint.Handle(signin.SignOut, h.signOut),
		endpoint.Handle(signin.Claim, h.claimCluster),
		endpoint.Handle(signin.NewClaimCode, h.newClaimCode),
		endpoint.Handle(signin.ChangePassword, h.changePassword),
		endpoint.Handle(signin.ListIdentityProviders, h.listIdentityProviders),
		endpoint.Handle(signin.StartOIDC, h.startOIDC),
		endpoint.Handle(signin.FinishOIDC, h.finishOIDC),
		endpoint.Handle(signin.TestSignIn, h.testSignIn),
		endpoint.Handle(signin.ShowSecondFactor, h.showSecondFactor),
		endpoint.Handle(signin.StartEnrollment, h.startEnrollment),
		endpoint.Handle(signin.EnableSecondFactor, h.enableSecondFactor),
		endpoint.Handle(signin.DisableSecondFactor, h.disableSecondFactor),

		endpoint.Handle(accounts.ListAccounts, h.listAccounts),
		endpoint.Handle(accounts.CreateAccount, h.createAccount),
		endpoint.Handle(accounts.UpdateAccount, h.updateAccount),
		endpoint.Handle(accounts.UnlockAccount, h.unlockAccount),
		endpoint.Handle(accounts.DeleteAccount, h.deleteAccount),
		endpoint.Handle(accounts.ListTokens, h.listTokens),
		endpoint.Handle(accounts.CreateToken, h.createToken),
		endpoint.Handle(accounts.DeleteToken, h.deleteToken),
		endpoint.Handle(accounts.ShowAccountAccess, h.showAccountAccess),
		endpoint.Handle(accounts.SignOutAccount, h.signOutAccount),
		endpoint.Handle(accounts.RequireSecondFactor, h.requireSecondFactor),
		endpoint.Handle(accounts.ResetSecondFactor, h.resetSecondFactor),
	}
}
