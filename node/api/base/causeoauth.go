package base

// The causes of failures to obtain an OAuth 2 token. Each has the parameter security, the name of the definition.
const (
	CauseConsentMissing      = "consent_missing"       // no user has signed in on this cluster
	CauseConsentRevoked      = "consent_revoked"       // the provider rejects the refresh token
	CauseConsentOutdated     = "consent_outdated"      // the token URL, client or scopes have changed since the sign-in
	CauseRefreshTokenCopied  = "refresh_token_copied"  // this test copy has the configured refresh token of its original
	CauseOAuthClientRejected = "oauth_client_rejected" // the provider rejects the client ID or secret
)

// The causes of failed sign-ins at an OAuth 2 provider, in addition to [CauseOAuthClientRejected].
const (
	CauseConsentDenied       = "consent_denied"        // by the user or by a policy
	CauseConsentExpired      = "consent_expired"       // it was not completed in time, or belongs to another attempt
	CauseConsentNotRenewable = "consent_not_renewable" // the response has no refresh token
	CauseConsentScopeMissing = "consent_scope_missing" // scopes
	CauseConsentFailed       = "consent_failed"        // any other error of the provider
)
