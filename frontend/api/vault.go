package api

// VaultKind says where credentials are kept.
type VaultKind string

// The kinds of vaults.
const (
	VaultKeyring    VaultKind = "keyring"    // the operating system's
	VaultFile       VaultKind = "file"       // a file whose key lies in another file
	VaultPassphrase VaultKind = "passphrase" // a file that opens with a passphrase
)

// Vault says where credentials are kept and what that is worth.
type Vault struct {
	Kind     VaultKind `json:"kind,omitempty" jsonschema:"absent while detection is in progress"`
	Waiting  bool      `json:"waiting,omitempty" jsonschema:"the keyring is waiting to be unlocked; set kind to keyring to retry, or to another kind to continue without it"`
	Locked   bool      `json:"locked" jsonschema:"the passphrase is required before any credential can be used"`
	Protects string    `json:"protects,omitempty" jsonschema:"what this storage does and does not protect against"`
	Problem  string    `json:"problem,omitempty" jsonschema:"why the storage is currently unusable"`
	Keyring  bool      `json:"keyring" jsonschema:"the operating system's keyring is available"`
}

// UnlockVault opens a vault.
type UnlockVault struct {
	Passphrase string `json:"passphrase"`
}

// SetVault moves the credentials to another vault.
type SetVault struct {
	Kind       VaultKind `json:"kind"`
	Current    string    `json:"current,omitempty" jsonschema:"the current passphrase; required if the credentials are protected by one"`
	Passphrase string    `json:"passphrase,omitempty" jsonschema:"the new passphrase for kind passphrase; at least 10 characters"`
}
