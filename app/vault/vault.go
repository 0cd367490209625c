// Package vault keeps one credential a cluster: in the operating system's keyring, or in an
// encrypted file where there is none or its owner prefers one.
//
// [New] asks nothing; [Vault.Start] finds out where credentials are, and whoever needs one
// waits for that. It knows no cluster but by its id.
package vault

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"path/filepath"
	"strconv"
	"sync"
	"time"

	"signalbox.internal/app/problem"
	"signalbox.internal/frontend/api"
	adminapi "signalbox.internal/node/api"
	"signalbox.internal/odb/invalid"
	"signalbox.internal/odb/message"
)

var appPassphraseDiffers = message.Template{Code: "app_passphrase_differs", Text: "does not match the current passphrase"}

// What each kind of vault is worth, in words for its owner.
const (
	protectsKeyring = "Credentials are stored in the operating system's keyring. They are safe from other users and disk theft, but programs running as you can read them while you are logged in."
	protectsFile    = "Credentials are encrypted, but the key is stored in a file next to them. Other users of this machine cannot read either file. Anyone who obtains your files can, for example from a backup, a stolen unencrypted disk or a program running as you. Set a passphrase to prevent this."
	protectsPhrase  = "Credentials are encrypted with your passphrase and cannot be read from your files without it. Programs running as you can read them while the app is open. A forgotten passphrase cannot be recovered; you would have to sign in again."
)

// Error says why a credential cannot be kept or read.
type Error struct {
	Status int
	Code   string
	text   string
	err    error
}

// Error implements error.
func (e *Error) Error() string {
	if e.err == nil {
		return e.text
	}
	return fmt.Sprintf("%s: %v", e.text, e.err)
}

// Unwrap returns the cause.
func (e *Error) Unwrap() error { return e.err }

// LockedError says that the passphrase is needed first.
func LockedError() error {
	return &Error{Status: http.StatusLocked, Code: api.CodeVaultLocked, text: "the credentials are locked; enter the passphrase first"}
}

func broken(text string, err error) error {
	return &Error{Status: http.StatusServiceUnavailable, Code: api.CodeVault, text: text, err: err}
}

// Vault keeps one credential a cluster: in the operating system's keyring, or in an
// encrypted file where there is none or its owner prefers one.
type Vault struct {
	dir    string
	ring   *timedRing
	log    *slog.Logger
	now    func() time.Time
	notify func()
	ready  chan struct{} // closed once it is decided where credentials are kept
	again  chan struct{} // asks a keyring anew whose owner gave no password

	mu      sync.Mutex
	kind    api.VaultKind
	ringOK  bool
	problem string
	file    *file // of kinds file and passphrase
	waiting bool  // for the owner of the keyring
	refused bool  // while waiting: the owner gave no password
}

// Await waits until Start has decided.
func (v *Vault) Await(ctx context.Context) error {
	select {
	case <-v.ready:
		return nil
	case <-ctx.Done():
		return broken("the keyring is waiting for its password; unlock it, or store credentials in a file instead", context.Cause(ctx))
	}
}

// Load returns the credential of a cluster; empty: there is none.
func (v *Vault) Load(ctx context.Context, id string) (string, error) {
	if err := v.Await(ctx); err != nil {
		return "", err
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.get(id)
}

func (v *Vault) get(id string) (string, error) {
	if v.kind == api.VaultKeyring {
		secret, err := v.ring.get(id)
		if errors.Is(err, ErrNoSecret) {
			return "", nil
		}
		if err != nil {
			return "", broken("the keyring cannot be read", err)
		}
		return secret, nil
	}
	if v.file == nil {
		return "", nil
	}
	return v.file.get(id)
}

// Store keeps the credential of a cluster; an empty one is forgotten.
func (v *Vault) Store(ctx context.Context, id, secret string) error {
	if err := v.Await(ctx); err != nil {
		return err
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.kind == api.VaultKeyring {
		if err := v.ring.put(id, secret); err != nil {
			return broken("the credential cannot be stored in the keyring", err)
		}
		return nil
	}
	if v.file == nil {
		if secret == "" {
			return nil
		}
		file, err := newFile(filepath.Join(v.dir, fileName), "")
		if err != nil {
			return broken("the credentials file cannot be created", err)
		}
		v.file = file
	}
	if secret == "" && v.file.locked() {
		return nil // unlock drops it
	}
	return v.file.put(id, secret)
}

// Show describes the vault.
func (v *Vault) Show() api.Vault {
	select {
	case <-v.ready:
	default:
		v.mu.Lock()
		defer v.mu.Unlock()
		return api.Vault{Waiting: v.waiting}
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	out := api.Vault{Kind: v.kind, Problem: v.problem, Keyring: v.ringOK}
	out.Locked = v.file != nil && v.file.locked()
	out.Protects = map[api.VaultKind]string{api.VaultKeyring: protectsKeyring, api.VaultFile: protectsFile, api.VaultPassphrase: protectsPhrase}[v.kind]
	return out
}

// Unlock opens the file with its passphrase and drops what belongs to none of ids:
// clusters that were removed, or signed out of, while it was locked.
func (v *Vault) Unlock(ctx context.Context, passphrase string, ids []string) error {
	if err := v.Await(ctx); err != nil {
		return err
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.file == nil || !v.file.locked() {
		return nil
	}
	if err := v.file.unlock(passphrase); err != nil {
		return err
	}
	return v.file.prune(ids)
}

// Lock forgets the key and every credential until the passphrase is given again.
func (v *Vault) Lock() error {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.file == nil || v.file.kind() != api.VaultPassphrase {
		return problem.Refuse(http.StatusConflict, adminapi.CodeConflict, "only passphrase-protected credentials can be locked; set a passphrase first")
	}
	v.file.lock()
	return nil
}

// Lockable says whether there is a passphrase to lock with, and nothing is locked yet.
func (v *Vault) Lockable() bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.file != nil && v.file.kind() == api.VaultPassphrase && !v.file.locked()
}

// Move takes the credentials of ids to another kind of vault, or to a new passphrase.
// The old place is emptied only when the new one holds them all.
func (v *Vault) Move(ctx context.Context, in api.SetVault, ids []string) error {
	if done, err := v.instead(in); done || err != nil {
		return err
	}
	if err := v.Await(ctx); err != nil {
		return err
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	if err := v.mayMove(in); err != nil {
		return err
	}
	if in.Kind == v.kind && in.Kind != api.VaultPassphrase {
		return nil
	}
	all := map[string]string{}
	for _, id := range ids {
		secret, err := v.get(id)
		if err != nil {
			return err
		}
		if secret != "" {
			all[id] = secret
		}
	}
	if in.Kind == api.VaultKeyring {
		return v.toKeyring(all)
	}
	file, err := newFile(filepath.Join(v.dir, fileName), in.Passphrase)
	if err != nil {
		return broken("the credentials file cannot be created", err)
	}
	file.secrets = all
	if err := file.save(); err != nil {
		return err
	}
	if v.kind == api.VaultKeyring {
		v.emptyRing(ids)
	}
	v.file, v.kind, v.problem = file, file.kind(), ""
	return nil
}

func (v *Vault) mayMove(in api.SetVault) error {
	var f problem.Faults
	switch in.Kind {
	case api.VaultKeyring:
		if !v.ringOK {
			return problem.Refuse(http.StatusConflict, adminapi.CodeConflict, "no system keyring is available")
		}
	case api.VaultFile:
		if in.Passphrase != "" {
			f.Add("/passphrase", "applies only to kind passphrase")
		}
	case api.VaultPassphrase:
		if len([]rune(in.Passphrase)) < minPassphrase || len(in.Passphrase) > 1024 {
			f.Report("/passphrase", invalid.MinLength.New("min", strconv.Itoa(minPassphrase)))
		}
	default:
		f.Add("/kind", "must be keyring, file or passphrase")
	}
	if err := f.Err(); err != nil {
		return err
	}
	if v.file != nil && v.file.kind() == api.VaultPassphrase && !v.file.opensWith(in.Current) {
		f.Report("/current", appPassphraseDiffers.New())
	}
	return f.Err()
}

func (v *Vault) toKeyring(all map[string]string) error {
	for id, secret := range all {
		if err := v.ring.put(id, secret); err != nil {
			return broken("the credential cannot be stored in the keyring", err)
		}
	}
	if v.file != nil {
		if err := v.file.remove(); err != nil {
			return broken("the credentials file cannot be removed", err)
		}
	}
	v.file, v.kind, v.problem = nil, api.VaultKeyring, ""
	return nil
}

func (v *Vault) emptyRing(ids []string) {
	for _, id := range ids {
		if err := v.ring.put(id, ""); err != nil {
			v.log.Warn("cannot remove credential from keyring", "cluster", id, "error", err)
		}
	}
}

// Reset forgets every credential, such as those of a forgotten passphrase.
func (v *Vault) Reset(ctx context.Context, ids []string) error {
	if err := v.Await(ctx); err != nil {
		return err
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.file != nil {
		if err := v.file.remove(); err != nil {
			return broken("the credentials file cannot be removed", err)
		}
		v.file = nil
	}
	if v.ringOK {
		v.emptyRing(ids)
	}
	v.problem = ""
	v.kind = api.VaultFile
	if v.ringOK {
		v.kind = api.VaultKeyring
	}
	return nil
}

// Config is what a vault needs.
type Config struct {
	Dir     string  // where the file is, when there is one
	Keyring Keyring // nil: the operating system's
	Log     *slog.Logger
	Now     func() time.Time
	Changed func() // is told when it is known, or known anew, where credentials are kept
}

// New returns a vault that Start has yet to open.
func New(cfg Config) *Vault {
	return &Vault{
		dir: cfg.Dir, log: cfg.Log, now: cfg.Now, notify: cfg.Changed, ready: make(chan struct{}), again: make(chan struct{}, 1),
		ring: &timedRing{ring: cmp.Or[Keyring](cfg.Keyring, osKeyring{}), within: RingTime},
	}
}
