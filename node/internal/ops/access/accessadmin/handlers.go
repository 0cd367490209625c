// Package accessadmin handles the admin operations for sign-in, accounts and tokens.
package accessadmin

import (
	"context"

	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/access"
	"signalbox.internal/node/wire/accessapi"
	"signalbox.internal/node/wire/signinapi"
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
		endpoint.Handle(signinapi.Me, h.me),
		endpoint.Handle(signinapi.SignIn, h.signIn),
		endpoint.Handle(signinapi.RenewSignIn, h.renew),
		endpoint.Handle(signinapi.SignOut, h.signOut),
		endpoint.Handle(signinapi.Claim, h.claimCluster),
		endpoint.Handle(signinapi.NewClaimCode, h.newClaimCode),
		endpoint.Handle(signinapi.ChangePassword, h.changePassword),
		endpoint.Handle(signinapi.ListIdentityProviders, h.listIdentityProviders),
		endpoint.Handle(signinapi.StartOIDC, h.startOIDC),
		endpoint.Handle(signinapi.FinishOIDC, h.finishOIDC),
		endpoint.Handle(signinapi.TestSignIn, h.testSignIn),
		endpoint.Handle(signinapi.ShowSecondFactor, h.showSecondFactor),
		endpoint.Handle(signinapi.StartEnrollment, h.startEnrollment),
		endpoint.Handle(signinapi.EnableSecondFactor, h.enableSecondFactor),
		endpoint.Handle(signinapi.DisableSecondFactor, h.disableSecondFactor),

		endpoint.Handle(accessapi.ListAccounts, h.listAccounts),
		endpoint.Handle(accessapi.CreateAccount, h.createAccount),
		endpoint.Handle(accessapi.UpdateAccount, h.updateAccount),
		endpoint.Handle(accessapi.UnlockAccount, h.unlockAccount),
		endpoint.Handle(accessapi.DeleteAccount, h.deleteAccount),
		endpoint.Handle(accessapi.ListTokens, h.listTokens),
		endpoint.Handle(accessapi.CreateToken, h.createToken),
		endpoint.Handle(accessapi.DeleteToken, h.deleteToken),
		endpoint.Handle(accessapi.ShowAccountAccess, h.showAccountAccess),
		endpoint.Handle(accessapi.SignOutAccount, h.signOutAccount),
		endpoint.Handle(accessapi.RequireSecondFactor, h.requireSecondFactor),
		endpoint.Handle(accessapi.ResetSecondFactor, h.resetSecondFactor),
	}
}
