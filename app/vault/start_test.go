package vault

import (
	"errors"
	"log/slog"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/frontend/api"
)

// slowRing is a keyring that is locked: it answers when its owner has typed a password.
type slowRing struct {
	mu     sync.Mutex
	opens  chan error // what becomes of each prompt; closed: it is open
	values map[string]string
}

func (s *slowRing) wait() error { return <-s.opens }

func (s *slowRing) Get(name string) (string, error) {
	if err := s.wait(); err != nil {
		return "", err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if value, ok := s.values[name]; ok {
		return value, nil
	}
	return "", ErrNoSecret
}

func (s *slowRing) Set(name, value string) error {
	if err := s.wait(); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.values[name] = value
	return nil
}

func (s *slowRing) Delete(name string) error {
	if err := s.wait(); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.values, name)
	return nil
}

// locked starts a vault whose keyring waits for its owner, and lets that last a minute.
func locked(t *testing.T, dir string) (*Vault, *slowRing) {
	t.Helper()
	ring := &slowRing{opens: make(chan error), values: map[string]string{"one": "kept"}}
	v := New(Config{Dir: dir, Keyring: ring, Log: slog.New(slog.DiscardHandler), Now: time.Now, Changed: func() {}})
	go v.Start(t.Context())
	<-time.After(time.Minute) // by the clock of the bubble that it runs in
	return v, ring
}

func TestVaultWaitsForTheKeyring(t *testing.T) {
	t.Parallel()
	testkit.Bubble(t, func(t *testing.T) {
		v, ring := locked(t, t.TempDir())
		if got := v.Show(); !got.Waiting || got.Kind != "" {
			t.Errorf("while the keyring is locked: %+v", got)
		}
		ring.opens <- ErrRingLocked // the prompt was closed: it is not asked again by itself
		time.Sleep(time.Minute)
		if got := v.Show(); !got.Waiting {
			t.Errorf("after the prompt was closed: %+v", got)
		}
		if err := v.Move(t.Context(), api.SetVault{Kind: api.VaultKeyring}, nil); err != nil {
			t.Error(err)
		}
		close(ring.opens)
		synctest.Wait()
		if got := v.Show(); got.Waiting || got.Kind != api.VaultKeyring || !got.Keyring {
			t.Errorf("after it was unlocked: %+v", got)
		}
		if secret, err := v.Load(t.Context(), "one"); secret != "kept" || err != nil {
			t.Errorf("load = %q, %v", secret, err)
		}
	})
}

// Who does not wait keeps credentials in a file, and may take them to the keyring later.
func TestVaultWithoutWaiting(t *testing.T) {
	t.Parallel()
	testkit.Bubble(t, func(t *testing.T) {
		dir := t.TempDir()
		v, ring := locked(t, dir)
		if err := v.Move(t.Context(), api.SetVault{Kind: api.VaultFile}, nil); err != nil {
			t.Fatal(err)
		}
		if err := v.Store(t.Context(), "two", "new"); err != nil {
			t.Fatal(err)
		}
		again, other := locked(t, dir)
		if got := again.Show(); got.Kind != api.VaultFile || got.Waiting || got.Keyring {
			t.Errorf("with a file and a locked keyring: %+v", got)
		}
		close(ring.opens)
		close(other.opens)
		synctest.Wait()
		if got := again.Show(); got.Kind != api.VaultFile || !got.Keyring {
			t.Errorf("with a file and an open keyring: %+v", got)
		}
		if err := again.Move(t.Context(), api.SetVault{Kind: api.VaultKeyring}, []string{"two"}); err != nil {
			t.Fatal(err)
		}
		if secret, err := again.Load(t.Context(), "two"); secret != "new" || err != nil || other.values["two"] != "new" {
			t.Errorf("load = %q, %v", secret, err)
		}
	})
}

func TestNoKeyringIsNoWaiting(t *testing.T) {
	t.Parallel()
	testkit.Bubble(t, func(t *testing.T) {
		ring := &slowRing{opens: make(chan error, 1)}
		ring.opens <- errors.New("The name org.freedesktop.secrets was not provided by any .service files")
		v := New(Config{Dir: t.TempDir(), Keyring: ring, Log: slog.New(slog.DiscardHandler), Now: time.Now, Changed: func() {}})
		if v.Start(t.Context()) {
			t.Error("somebody waited")
		}
		if got := v.Show(); got.Kind != api.VaultFile || got.Keyring || got.Waiting {
			t.Errorf("without a keyring: %+v", got)
		}
	})
}
