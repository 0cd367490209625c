package vault

import (
	"context"
	"errors"
	"path/filepath"
	"time"

	"signalbox.internal/frontend/api"
)

// Start finds out where credentials are kept. A keyring may ask its owner first: it is
// waited for without a limit, since one that is silent is not absent. A file is made
// only where there is no keyring, or when the owner says so meanwhile (see instead).
// It reports whether somebody may have waited for it.
func (v *Vault) Start(ctx context.Context) (waited bool) {
	defer v.notify()
	file, notice, err := openFile(filepath.Join(v.dir, fileName), v.now())
	if err != nil {
		notice = err.Error()
	}
	v.mu.Lock()
	v.problem = notice
	v.mu.Unlock()
	has := file != nil || err != nil
	for {
		ringErr := v.askRing(ctx, func() {
			waited = true
			v.late(file, has)
		})
		if ctx.Err() != nil {
			return waited
		}
		if !errors.Is(ringErr, ErrRingLocked) || has {
			v.know(file, has, ringErr)
			return waited
		}
		waited = true
		v.wait(true)
		select {
		case <-v.again:
			v.wait(false)
		case <-v.ready: // the owner chose a file
			return waited
		case <-ctx.Done():
			return waited
		}
	}
}

// askRing tries the keyring and returns when it has answered or ctx ends. It calls late
// once when that takes long. A keyring that never answers keeps one goroutine.
func (v *Vault) askRing(ctx context.Context, late func()) error {
	answer := make(chan error, 1)
	go func() { answer <- (&timedRing{ring: v.ring.ring}).probe() }()
	slow := time.NewTimer(v.ring.within)
	defer slow.Stop()
	for {
		select {
		case err := <-answer:
			return err
		case <-slow.C:
			late()
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// late goes on without the keyring where there is a file, and says else that it waits.
func (v *Vault) late(file *file, has bool) {
	if !has {
		v.wait(false)
		return
	}
	v.mu.Lock()
	v.settle(file)
	v.mu.Unlock()
	v.notify()
}

// wait says that the owner of the keyring is waited for.
func (v *Vault) wait(refused bool) {
	v.mu.Lock()
	if !v.settled() {
		v.waiting, v.refused = true, refused
	}
	v.mu.Unlock()
	v.notify()
}

// know takes the keyring's answer.
func (v *Vault) know(file *file, has bool, ringErr error) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.ringOK = ringErr == nil
	if v.settled() {
		return
	}
	v.settle(file)
	switch {
	case has:
	case v.ringOK:
		v.kind = api.VaultKeyring
	default:
		v.log.Info("keyring unavailable; storing credentials in an encrypted file", "error", ringErr)
	}
}

func (v *Vault) settled() bool {
	select {
	case <-v.ready:
		return true
	default:
		return false
	}
}

// settle keeps credentials in a file, which may have yet to be made, and lets those go
// on who wait. The caller holds mu.
func (v *Vault) settle(file *file) {
	if v.settled() {
		return
	}
	v.file, v.kind, v.waiting = file, api.VaultFile, false
	if file != nil {
		v.kind = file.kind()
	}
	close(v.ready)
}

// instead takes the word of an owner whose keyring is waited for: ask it anew, or keep
// credentials in a file. It does nothing while none is waited for.
func (v *Vault) instead(in api.SetVault) (done bool, err error) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if !v.waiting {
		return false, nil
	}
	if in.Kind == api.VaultKeyring {
		if v.refused {
			v.refused = false
			v.again <- struct{}{}
		}
		return true, nil
	}
	if err := v.mayMove(in); err != nil {
		return false, err
	}
	file, err := newFile(filepath.Join(v.dir, fileName), in.Passphrase)
	if err == nil {
		err = file.save()
	}
	if err != nil {
		return false, broken("the credentials file cannot be created", err)
	}
	v.settle(file)
	return true, nil
}
