package security

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"strconv"
	"time"

	"signalbox.internal/node/internal/platform/instant"
	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/odb"
)

// Stored is the configuration in the ODB, with its history. An earlier version kept
// credentials in headers and query of outgoing connections in clear there.
type Stored struct {
	ODB         odb.Store
	Sealer      *Sealer
	ID, Version string // of this node
	// Sealed is told what was rewritten.
	Sealed func(detail string)
	Log    *slog.Logger
}

// Seal seals the credentials that are in clear, once every node has this version.
func (s Stored) Seal(ctx context.Context) error {
	mark, err := smallstate.EncryptedRevision.Read(ctx, s.ODB)
	if err != nil {
		return err
	}
	last, _ := strconv.ParseInt(mark.Value, 10, 64) // none: 0
	newest, err := s.ODB.Revision(ctx)
	if err != nil || newest == last {
		return err
	}
	first, err := s.firstInClear(ctx, last)
	if err != nil {
		return err
	}
	if first > 0 {
		if other, err := s.runsAnother(ctx); err != nil || other != "" {
			s.Log.InfoContext(ctx, "credentials remain in plaintext until all nodes run this version", "component", "odb", "other", other)
			return err
		}
		r := rewriter{seal: s.Sealer.Seal, done: map[string]json.RawMessage{}, last: map[string]odb.Spec{}}
		did, err := s.ODB.Rewrite(ctx, first, r.rewrite)
		if err != nil {
			return err
		}
		s.Log.InfoContext(ctx, "encrypted plaintext credentials", "component", "odb", "specs", did.Specs, "from_revision", first)
		s.Sealed(fmt.Sprintf("history rewritten from revision %d on; hash of the newest revision was %s, is %s", first, did.Before, did.After))
	}
	return smallstate.EncryptedRevision.Write(ctx, s.ODB, strconv.FormatInt(newest, 10))
}

// reportedLately is how long a member counts as running after its last report.
const reportedLately = 10 * time.Minute

// runsAnother names a member that runs another version now: an earlier one would send
// sealed texts to partners as they are. Each node looks when it starts, so the last one
// of an upgrade finds none.
func (s Stored) runsAnother(ctx context.Context) (string, error) {
	all, err := s.ODB.ListMembers(ctx)
	if err != nil {
		return "", err
	}
	var newest time.Time // by the database's clock
	for _, m := range all {
		newest = instant.Latest(newest, m.Seen)
	}
	for _, m := range all {
		runs := m.Removed.IsZero() && newest.Sub(m.Seen) < reportedLately
		if runs && m.ID != s.ID && m.Version != s.Version {
			return m.Name, nil
		}
	}
	return "", nil
}

// firstInClear returns the first revision after one in whose log a credential is in
// clear; 0 when there is none.
func (s Stored) firstInClear(ctx context.Context, after int64) (int64, error) {
	for {
		page, err := s.ODB.History(ctx, odb.HistoryQuery{Kind: "outgoing", After: after, Oldest: true, Limit: 200})
		if err != nil || len(page) == 0 {
			return 0, err
		}
		for _, r := range page {
			for _, l := range r.Changes {
				if inClear(l.Kind, l.Before) != nil || inClear(l.Kind, l.After) != nil {
					return r.Revision, nil
				}
			}
		}
		after = page[len(page)-1].Revision
	}
}

var errInClear = errors.New("a secret is stored in plaintext")

// inClear returns the spec when a secret in it is in clear, else nil. One that this
// program cannot read is left as it is.
func inClear(kind string, raw json.RawMessage) odb.Spec {
	if kind != "outgoing" || raw == nil {
		return nil
	}
	spec, err := odb.Decode(kind, raw)
	if err != nil {
		return nil
	}
	err = odb.EachSecret(spec, func(_ string, s *odb.Secret) error {
		if s.Clear() != "" {
			return errInClear
		}
		return nil
	})
	if err == nil {
		return nil
	}
	return spec
}

// rewriter seals specs so that equal ones stay equal, and what did not change
// from one to the next looks as if it had not.
type rewriter struct {
	seal func(kind, name string, spec, current odb.Spec) error
	done map[string]json.RawMessage
	last map[string]odb.Spec
}

func (r rewriter) rewrite(kind, name string, raw json.RawMessage) (json.RawMessage, error) {
	key := kind + "/" + name
	if out, ok := r.done[key+string(raw)]; ok {
		return out, nil
	}
	spec := inClear(kind, raw)
	if spec == nil {
		return nil, nil
	}
	if err := r.seal(kind, name, spec, r.last[key]); err != nil {
		return nil, err
	}
	out, err := odb.Encode(spec)
	if err != nil {
		return nil, err
	}
	r.done[key+string(raw)], r.last[key] = out, spec
	return out, nil
}
