package api

// The codes of problems that the app adds to those of the admin API.
const (
	CodeUnreachable    = "unreachable"           // 502: no address of the cluster answers
	CodeWrongAuthority = "wrong_authority"       // 502: what answers does not belong to the pinned authority; nothing was sent
	CodeReadOnly       = "read_only"             // 403: the cluster is saved as read-only
	CodeConfirm        = "confirmation_required" // 428: a destructive act on a protected cluster; X-Confirm is missing or wrong
	CodeSignedOut      = "signed_out"            // 401: nobody is signed in to the cluster
	CodeVaultLocked    = "vault_locked"          // 423: credentials cannot be read before the passphrase is given
	CodeVault          = "vault"                 // 503: the place for credentials cannot be used
	CodeNotHere        = "not_here"              // 403: this route of the admin API is not passed on

	CodeUnsupportedRelease = "unsupported_release" // 403: the cluster needs an upgrade first, or the binary skips a release
)
