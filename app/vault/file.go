package vault

import (
	"crypto/rand"
	"crypto/subtle"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"net/http"
	"os"
	"runtime/debug"
	"slices"
	"time"

	"golang.org/x/crypto/argon2"
	"golang.org/x/crypto/chacha20poly1305"

	"signalbox.internal/app/private"
	"signalbox.internal/app/problem"
	"signalbox.internal/frontend/api"
	adminapi "signalbox.internal/node/api"
	"signalbox.internal/odb/hostfs"
)

const (
	fileName      = "secrets.json" // the encrypted credentials
	keySuffix     = ".key"         // of the file with the key, when there is no passphrase
	fileVersion   = 1
	minPassphrase = 10
)

// sealedFile is the file: what is encrypted and how its key is made. Everything but
// the box itself is authenticated with it.
type sealedFile struct {
	Version int  `json:"version"`
	KDF     *kdf `json:"argon2id,omitempty"` // absent: the key lies in a file
	Sealed  box  `json:"xchacha20poly1305"`
}

type box struct {
	Nonce []byte `json:"nonce"`
	Text  []byte `json:"text"`
}

// kdf is how a passphrase becomes a key.
type kdf struct {
	Salt    []byte `json:"salt"`
	Time    uint32 `json:"time"`
	MiB     uint32 `json:"mib"`
	Threads uint8  `json:"threads"`
}

func (k *kdf) check() error {
	passes := 1 <= k.Time && k.Time <= 20
	memory := 8 <= k.MiB && k.MiB <= 1024
	threads := 1 <= k.Threads && k.Threads <= 16
	if len(k.Salt) != 16 || !passes || !memory || !threads {
		return errors.New("invalid key derivation parameters")
	}
	return nil
}

func (k *kdf) key(passphrase string) []byte {
	defer debug.FreeOSMemory() // its many MiB are needed for a moment only
	return argon2.IDKey([]byte(passphrase), k.Salt, k.Time, k.MiB<<10, k.Threads, chacha20poly1305.KeySize)
}

// file is an encrypted file of credentials. Its owner keeps others out while it
// is used.
type file struct {
	path    string
	kdf     *kdf
	sealed  box               // as it is on disk
	key     []byte            // nil: locked
	secrets map[string]string // by cluster
}

// newFile makes an empty one; nothing is written but the key without a passphrase.
func newFile(path, passphrase string) (*file, error) {
	f := &file{path: path, secrets: map[string]string{}}
	if passphrase != "" {
		f.kdf = &kdf{Salt: randomBytes(16), Time: 3, MiB: 64, Threads: 4}
		f.key = f.kdf.key(passphrase)
		return f, nil
	}
	f.key = randomBytes(chacha20poly1305.KeySize)
	return f, private.Write(path+keySuffix, f.key)
}

// openFile reads the file at path; nil when there is none. One that cannot be
// read is set aside together with its key, and the notice says so.
func openFile(path string, now time.Time) (f *file, notice string, err error) {
	var file sealedFile
	err = private.Load(path, &file)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, "", nil
	}
	if err == nil {
		f, err = file.open(path)
	}
	if err == nil {
		return f, "", nil
	}
	cause := err
	if notice, err = private.SetAside(path, now, cause); err != nil {
		return nil, "", err
	}
	if _, err := private.SetAside(path+keySuffix, now, cause); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, "", err
	}
	return nil, notice, nil
}

func (s *sealedFile) open(path string) (*file, error) {
	if s.Version != fileVersion {
		return nil, fmt.Errorf("the file has version %d, but this app supports version %d", s.Version, fileVersion)
	}
	f := &file{path: path, kdf: s.KDF, sealed: s.Sealed}
	if f.kdf != nil {
		return f, f.kdf.check()
	}
	key, err := os.ReadFile(path + keySuffix)
	if err != nil {
		return nil, fmt.Errorf("the key is missing: %w", err)
	}
	if err := f.decrypt(key); err != nil {
		return nil, err
	}
	return f, nil
}

func (f *file) kind() api.VaultKind {
	if f.kdf != nil {
		return api.VaultPassphrase
	}
	return api.VaultFile
}

func (f *file) locked() bool { return f.key == nil }

func (f *file) unlock(passphrase string) error {
	if err := f.decrypt(f.kdf.key(passphrase)); err != nil {
		return problem.Refuse(http.StatusForbidden, adminapi.CodeForbidden, "incorrect passphrase")
	}
	return nil
}

// lock forgets the key and the credentials; the file has both.
func (f *file) lock() {
	clear(f.key)
	f.key, f.secrets = nil, nil
}

// opensWith says whether a passphrase is the file's.
func (f *file) opensWith(passphrase string) bool {
	if f.locked() {
		return true // whoever moves it is told to unlock it first
	}
	return subtle.ConstantTimeCompare(f.kdf.key(passphrase), f.key) == 1
}

// header is what the encryption vouches for beside the credentials.
func (f *file) header() ([]byte, error) {
	return json.Marshal(sealedFile{Version: fileVersion, KDF: f.kdf})
}

func (f *file) decrypt(key []byte) error {
	aead, err := chacha20poly1305.NewX(key)
	if err != nil {
		return errors.New("the key is corrupt")
	}
	head, err := f.header()
	if err != nil {
		return err
	}
	if len(f.sealed.Nonce) != aead.NonceSize() {
		return errors.New("the file is corrupt")
	}
	text, err := aead.Open(nil, f.sealed.Nonce, f.sealed.Text, head)
	if err != nil {
		return errors.New("the file is corrupt or was encrypted with a different key")
	}
	secrets := map[string]string{}
	if err := json.Unmarshal(text, &secrets); err != nil {
		return errors.New("the decrypted contents are corrupt")
	}
	f.key, f.secrets = key, secrets
	return nil
}

func (f *file) get(id string) (string, error) {
	if f.locked() {
		return "", LockedError()
	}
	return f.secrets[id], nil
}

func (f *file) put(id, secret string) error {
	if f.locked() {
		return LockedError()
	}
	before, had := f.secrets[id]
	if secret == "" {
		delete(f.secrets, id)
	} else {
		f.secrets[id] = secret
	}
	err := f.save()
	if err != nil { // memory and disk agree
		delete(f.secrets, id)
		if had {
			f.secrets[id] = before
		}
	}
	return err
}

// prune drops the credentials of all but ids.
func (f *file) prune(ids []string) error {
	before := len(f.secrets)
	maps.DeleteFunc(f.secrets, func(id, _ string) bool { return !slices.Contains(ids, id) })
	if len(f.secrets) == before {
		return nil
	}
	return f.save()
}

func (f *file) save() error {
	aead, err := chacha20poly1305.NewX(f.key)
	if err != nil {
		return broken("the credentials cannot be encrypted", err)
	}
	head, err := f.header()
	if err != nil {
		return broken("the credentials cannot be encrypted", err)
	}
	text, err := json.Marshal(f.secrets)
	if err != nil {
		return broken("the credentials cannot be encrypted", err)
	}
	nonce := randomBytes(aead.NonceSize())
	file := sealedFile{Version: fileVersion, KDF: f.kdf, Sealed: box{Nonce: nonce, Text: aead.Seal(nil, nonce, text, head)}}
	if err := private.Store(f.path, file); err != nil {
		return broken("the credentials cannot be written", err)
	}
	f.sealed = file.Sealed
	if f.kdf != nil { // a key of before has nothing to open any more
		if err := hostfs.Remove(f.path + keySuffix); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return broken("the old key cannot be removed", err)
		}
	}
	return nil
}

// remove deletes the file and its key.
func (f *file) remove() error {
	for _, path := range []string{f.path, f.path + keySuffix} {
		if err := hostfs.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}

func randomBytes(n int) []byte {
	b := make([]byte, n)
	_, _ = rand.Read(b) // documented never to fail
	return b
}
