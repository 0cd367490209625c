package oauth

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"time"

	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
)

const (
	storeTimeout = 10 * time.Second
	lockPoll     = 100 * time.Millisecond
	entryKey     = "grant"
	maxEarlier   = 4
)

// stored is the cluster's current grant of a definition.
type stored struct {
	grant
	// Origin is a hash of the configured refresh token that this grant descends from,
	// or the ID of the sign-in.
	Origin string `json:"origin"`
	// Settings is a hash of the definition that Access was requested with.
	Settings string `json:"settings"`
	// Earlier holds the rotated refresh tokens of previous origins, newest first. A rollback needs
	// them, because the configured token that it restores has been used up.
	Earlier []earlier `json:"earlier,omitempty"`
	// Consent is set only with the grant authorization_code.
	Consent consent `json:"consent,omitzero"`
}

// earlier is the latest successor of a refresh token that is no longer configured.
type earlier struct {
	Origin  string `json:"origin"`
	Refresh string `json:"refresh"`
}

// switchTo returns the state for another configured refresh token. A token that was never
// rotated, such as a mistyped one, is not retained, so it displaces no working grant.
func (s stored) switchTo(configured string) stored {
	next := stored{grant: grant{Refresh: configured}, Origin: digest(configured)}
	if s.Refresh != "" && digest(s.Refresh) != s.Origin {
		next.Earlier = []earlier{{s.Origin, s.Refresh}}
	}
	for _, e := range s.Earlier {
		if e.Origin == next.Origin {
			next.Refresh = e.Refresh
		} else if len(next.Earlier) < maxEarlier {
			next.Earlier = append(next.Earlier, e)
		}
	}
	return next
}

func digest(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:])
}

func (s *source) grantRecord() smallstate.Record[stored] {
	key := entryKey
	if s.usesConsent() {
		key = consentKey
	}
	return smallstate.Record[stored]{Cursor: smallstate.OAuthGrant.For(s.def.ID), Key: key}
}

// refresh obtains a successor of the access token old, and calls finish once. Only one node at a
// time uses the refresh token, because providers revoke a rotated token that is used twice.
func (s *source) refresh(ctx context.Context, old string, finish func(grant, error)) {
	configured, err := s.secret("/refresh_token", s.def.S.RefreshToken)
	if s.usesConsent() { // without the lock, so that waiting for a sign-in writes nothing to the ODB
		_, err = s.usableConsent(ctx)
	} else if err == nil {
		err = s.checkOwnToken(ctx, configured)
	}
	if err != nil {
		finish(grant{}, err)
		return
	}
	lock, err := s.lock().Acquire(ctx)
	if err != nil {
		finish(grant{}, fmt.Errorf("coordinate the refresh through the ODB: %w", err))
		return
	}
	defer func() { // saveLater can replace the lease
		_ = s.lock().Release(ctx, lock) // otherwise it expires
	}()
	state, err := s.load(ctx, lock, configured)
	if err != nil {
		finish(grant{}, err)
		return
	}
	settings := digest(string(s.def.Spec))
	if state.Access != old && state.Settings == settings && s.m.cfg.Now().Before(state.Renew) {
		finish(state.grant, nil) // another node has refreshed it
		return
	}
	// Once the request is sent, its response holds the only valid refresh token.
	next, err := s.request(context.WithoutCancel(ctx), state.Refresh)
	if err != nil {
		if s.usesConsent() {
			err = s.refreshFailed(ctx, lock, state, err)
		}
		finish(grant{}, err)
		return
	}
	state.grant, state.Settings = next, settings
	state.Consent.Rejected, state.Consent.Reason = time.Time{}, ""
	err = s.save(ctx, lock, state)
	finish(state.grant, nil)
	if err != nil {
		s.m.cfg.Log.Warn("cannot store the refresh token; retrying", "security", s.def.Name, "error", err)
		s.saveLater(ctx, &lock, state)
	}
}

// lock is the right to use the refresh token.
func (s *source) lock() smallstate.Lock {
	request := s.def.S.TokenTimeout.Std()
	return smallstate.Lock{
		Lease: smallstate.OAuthLease.For(s.def.ID), Store: s.m.cfg.Leases, TTL: request + 3*storeTimeout,
		Retry: smallstate.RetryEvery(lockPoll), MaxWait: request + storeTimeout, ReleaseTimeout: storeTimeout,
	}
}

// load returns the current grant. It stores a new one at once, so that a refresh token is not
// used unless its successor can be stored.
func (s *source) load(ctx context.Context, lock odb.Lease, configured string) (stored, error) {
	if s.usesConsent() {
		return s.usableConsent(ctx)
	}
	state, err := s.read(ctx)
	if err != nil || state.Origin == digest(configured) {
		return state, err
	}
	state = state.switchTo(configured)
	if err := s.save(ctx, lock, state); err != nil {
		return stored{}, fmt.Errorf("access the refresh token in the ODB: %w", err)
	}
	return state, nil
}

// read returns the stored grant. It is empty if there is none, or if it is damaged.
func (s *source) read(ctx context.Context) (stored, error) {
	ctx, cancel := context.WithTimeout(ctx, storeTimeout)
	defer cancel()
	state, err := s.grantRecord().Load(ctx, s.m.cfg.Cursors)
	if err != nil && !smallstate.IsDamaged(err) {
		return stored{}, fmt.Errorf("access the refresh token in the ODB: %w", err)
	}
	return state, nil
}

func (s *source) save(ctx context.Context, lock odb.Lease, state stored) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), storeTimeout)
	defer cancel()
	return s.grantRecord().Save(ctx, s.m.cfg.Cursors, lock, state)
}

// saveLater retries a failed save until the node stops, or the ODB has a newer grant.
func (s *source) saveLater(ctx context.Context, lock *odb.Lease, state stored) {
	for backoff.Sleep(ctx, retryDelay) {
		err := s.save(ctx, *lock, state)
		if odb.KindOf(err) == odb.Conflict {
			err = s.relock(ctx, lock, state)
		}
		if err == nil {
			return
		}
	}
}

// relock saves state under a new lock, unless another node has stored a newer grant.
func (s *source) relock(ctx context.Context, lock *odb.Lease, state stored) error {
	next, err := s.lock().Acquire(ctx)
	if err != nil {
		return err
	}
	*lock = next
	current, err := s.grantRecord().Load(ctx, s.m.cfg.Cursors)
	if err != nil && !smallstate.IsDamaged(err) {
		return err
	}
	found := current.Origin != ""
	if found && (current.Origin != state.Origin || current.Renew.After(state.Renew)) {
		return nil
	}
	return s.save(ctx, next, state)
}
