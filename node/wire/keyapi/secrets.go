package keyapi

// Secrets tells where the secrets of the configuration lie; none of them is shown.
type Secrets struct {
	Keys     []SealKey     `json:"keys" jsonschema:"encryption keys, oldest first; the last key in the ring is the primary"`
	Secrets  []SecretPlace `json:"secrets"`
	Rotating bool          `json:"rotating" jsonschema:"a key rotation was started and has not completed"`
}

// SealKey is a key that seals, by its id.
type SealKey struct {
	ID      string `json:"id"`
	Primary bool   `json:"primary" jsonschema:"new secrets are encrypted with this key"`
	Missing bool   `json:"missing,omitempty" jsonschema:"the key is not in this node's key ring, so its secrets cannot be decrypted"`
	Secrets int    `json:"secrets" jsonschema:"number of secrets in the configuration encrypted with this key"`
}

// SecretPlace is where one secret of a definition lies.
type SecretPlace struct {
	Kind    string `json:"kind"`
	Name    string `json:"name"`
	Pointer string `json:"pointer"`
	Scheme  string `json:"scheme" jsonschema:"sealed, env, file or cred"`
	Ref     string `json:"ref,omitempty" jsonschema:"the reference, unless the scheme is sealed"`
	Key     string `json:"key,omitempty" jsonschema:"ID of the key that encrypted the secret"`
}

// RotateKeys begins a rotation, goes on with one that was begun, or with Key goes
// on with that one and no other.
type RotateKeys struct {
	Key string `json:"key,omitempty" jsonschema:"key from the previous response; omit to start a rotation or resume an incomplete one"`
}

// Rotation is how far a rotation is. Ask again with its key until it is finished.
type Rotation struct {
	Key      string          `json:"key" jsonschema:"ID of the new primary key"`
	Total    int             `json:"total" jsonschema:"number of definitions with encrypted secrets"`
	Done     int             `json:"done" jsonschema:"number of those definitions encrypted with the new key"`
	Failed   []UnsealProblem `json:"failed" jsonschema:"definitions that could not be re-encrypted and are unchanged"`
	Messages int             `json:"messages,omitempty" jsonschema:"number of stored values of messages, dead letters, cursors and workflow runs re-encrypted so far"`
	Finished bool            `json:"finished"`
	Revision int64           `json:"revision" jsonschema:"the last revision that the rotation created or observed"`
}

// UnsealProblem says why a definition's secrets could not be sealed anew.
type UnsealProblem struct {
	Kind   string `json:"kind"`
	Name   string `json:"name"`
	Reason string `json:"reason"`
}

// ForgetKeys takes all keys but the primary out of the key ring.
type ForgetKeys struct {
	DryRun bool `json:"dry_run,omitempty" jsonschema:"report what would become unreadable without deleting keys"`
}

// ForgottenKeys are the keys that were taken away, or would be.
type ForgottenKeys struct {
	Keys []ForgottenKey `json:"keys"`
	Done bool           `json:"done"`
}

// ForgottenKey says which states of the configuration need a key: after a
// roll-back to one of them its secrets have to be given again.
type ForgottenKey struct {
	ID    string `json:"id"`
	First int64  `json:"first,omitempty" jsonschema:"first revision with a secret that only this key can decrypt; absent if none"`
	Last  int64  `json:"last,omitempty" jsonschema:"last revision with such a secret"`
}
