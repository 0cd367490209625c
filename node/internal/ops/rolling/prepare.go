package rolling

import (
	"context"
	"errors"
	"io"
	"sync/atomic"

	"signalbox.internal/node/internal/platform/binstore"
	"signalbox.internal/node/wire/upgradeapi"
)

// preparation fetches and checks a member's binary in the background.
type preparation struct {
	upgrade  string // ID
	cancel   context.CancelFunc
	received atomic.Int64
	done     chan struct{} // closed when found and err are set
	found    upgradeapi.Upgrade
	err      error
}

// Write counts the received bytes.
func (p *preparation) Write(b []byte) (int, error) {
	p.received.Add(int64(len(b)))
	return len(b), nil
}

// prepare starts the preparation for an upgrade if necessary, and adds its progress to r. It
// reports whether the preparation has succeeded.
func (m *Member) prepare(ctx context.Context, u upgradeState, r *report) bool {
	if r.Obstacle != "" {
		r.Error = r.Obstacle
		return false
	}
	if m.switching { // it is still leaving the binary of an earlier upgrade
		return false
	}
	if m.preparation == nil || m.preparation.upgrade != u.ID {
		m.stopPreparation()
		ctx, cancel := context.WithCancel(ctx)
		p := &preparation{upgrade: u.ID, cancel: cancel, done: make(chan struct{})}
		m.preparation = p
		go func() {
			defer close(p.done)
			p.found, p.err = m.fetchAndInspect(ctx, u, p)
		}()
	}
	p := m.preparation
	r.Received = p.received.Load()
	select {
	case <-p.done:
	default:
		return false
	}
	if p.err != nil {
		r.Error = p.err.Error()
	}
	r.To, r.Migrates = p.found.To, len(p.found.Migrations) > 0
	return p.err == nil
}

func (m *Member) fetchAndInspect(ctx context.Context, u upgradeState, progress io.Writer) (upgradeapi.Upgrade, error) {
	binary, found := u.binaryFor(binstore.Platform)
	if !found {
		return upgradeapi.Upgrade{}, errors.New("it needs a binary for " + binstore.Platform)
	}
	if err := m.cfg.Binaries.CheckKey(binary.Signature); err != nil {
		return upgradeapi.Upgrade{}, err
	}
	if m.cfg.Binaries.Verify(binary.SHA256) != nil {
		err := m.cfg.Fetch(ctx, binary.SHA256, func(r io.Reader) error {
			_, err := m.cfg.Binaries.Receive(io.TeeReader(r, progress), binary.Size, binary.Signature)
			return err
		})
		if err != nil {
			return upgradeapi.Upgrade{}, err
		}
	}
	return m.inspect(ctx, binary.SHA256)
}

func (m *Member) stopPreparation() {
	if p := m.preparation; p != nil {
		p.cancel()
		<-p.done
		m.preparation = nil
	}
}
