package oauth

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/odb"
)

// originalTokens holds the digests of the refresh tokens that a test copy must not send.
var originalTokens = smallstate.Record[[]string]{Cursor: smallstate.OriginalTokens, Key: "state", Title: "the list of the original cluster's refresh tokens"}

// checkOwnToken returns an error if a configured refresh token belongs to the original of this cluster.
func (s *source) checkOwnToken(ctx context.Context, configured string) error {
	ctx, cancel := context.WithTimeout(ctx, storeTimeout)
	defer cancel()
	digests, err := originalTokens.Load(ctx, s.m.cfg.Cursors)
	if err != nil {
		return fmt.Errorf("access the refresh token in the ODB: %w", err)
	}
	if slices.Contains(digests, digest(configured)) {
		return s.errorOf(base.CauseRefreshTokenCopied, "this cluster was restored as a test copy, and the refresh token belongs to the original; "+
			"authorize the application again, and set the new refresh_token")
	}
	return nil
}

// TestCopy is a restored ODB that no node uses yet, and whose original may still run.
type TestCopy struct {
	Store interface {
		odb.Definitions
		odb.Leases
	}
	Cursors odb.Cursors // must encrypt its values
	Secrets Secrets
}

// Detach makes sure that the copy never sends a refresh token of the original: it deletes the stored grants, and
// blocks the configured tokens. It returns the definitions that therefore need a sign-in or a new token.
// It can be repeated after an interruption.
func (c TestCopy) Detach(ctx context.Context) (names []string, err error) {
	snap, err := c.Store.Load(ctx)
	if snap == nil {
		return nil, err
	}
	digests, err := c.configuredTokens(ctx, snap)
	if err != nil {
		return nil, err
	}
	ids, err := smallstate.OAuthGrant.Suffixes(ctx, c.Cursors)
	if err != nil {
		return nil, err
	}
	for _, id := range ids {
		state, err := smallstate.Record[stored]{Cursor: smallstate.OAuthGrant.For(id), Key: entryKey}.Load(ctx, c.Cursors)
		if odb.KindOf(err) == odb.Unavailable { // an unreadable grant must not prevent the restore
			return nil, err
		}
		digests = append(digests, state.digests()...)
	}
	if err := c.block(ctx, digests); err != nil {
		return nil, err
	}
	for _, id := range ids {
		if err := smallstate.OAuthGrant.For(id).Delete(ctx, c.Cursors); err != nil {
			return nil, err
		}
	}
	for _, d := range odb.Each[*odb.SecuritySpec](snap) {
		if d.S.Type == "oauth2" && (d.S.Grant == odb.GrantRefreshToken || d.S.Grant == odb.GrantAuthorizationCode) {
			names = append(names, d.Name)
		}
	}
	return names, nil
}

// configuredTokens returns the digests of the tokens in the definitions and in their history, which a rollback can restore.
func (c TestCopy) configuredTokens(ctx context.Context, snap *odb.Snapshot) (digests []string, err error) {
	for _, d := range snap.List("security") {
		digests = c.appendToken(digests, d.Name, d.Spec)
	}
	query := odb.HistoryQuery{Kind: "security", Oldest: true}
	for {
		page, err := c.Store.History(ctx, query)
		if err != nil || len(page) == 0 {
			return digests, err
		}
		for _, revision := range page {
			for _, change := range revision.Changes {
				if change.Kind == "security" {
					digests = c.appendToken(digests, change.Name, change.After)
				}
			}
			query.After = revision.Revision
		}
	}
}

// appendToken skips a token that the copy cannot decrypt either. It also skips a reference, which can have another
// value on this host: the original's value is the origin of its stored grant.
func (c TestCopy) appendToken(digests []string, name string, spec json.RawMessage) []string {
	var fields struct {
		Token odb.Secret `json:"refresh_token"`
	}
	if json.Unmarshal(spec, &fields) != nil || fields.Token.IsZero() || fields.Token.IsOutside() {
		return digests
	}
	token, err := c.Secrets.Open("security", name, "/refresh_token", fields.Token)
	if err != nil {
		return digests
	}
	return append(digests, digest(token))
}

// block adds digests to [originalTokens], which the copy of a copy already has.
func (c TestCopy) block(ctx context.Context, digests []string) error {
	if len(digests) == 0 {
		return nil
	}
	lock := smallstate.Lock{Lease: smallstate.OAuthLease.For("restore"), Store: c.Store, TTL: storeTimeout, Retry: smallstate.RetryEvery(lockPoll)}
	return originalTokens.Update(ctx, c.Cursors, lock, func(known []string) []string {
		all := slices.Concat(known, digests)
		slices.Sort(all)
		return slices.Compact(all)
	})
}

// digests returns those of the configured tokens that the grant descends from, and of their latest successors.
func (s stored) digests() (all []string) {
	if s.Origin != "" {
		all = append(all, s.Origin, digest(s.Refresh))
	}
	for _, e := range s.Earlier {
		all = append(all, e.Origin, digest(e.Refresh))
	}
	return all
}
