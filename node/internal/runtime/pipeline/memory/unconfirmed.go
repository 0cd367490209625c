package memory

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"

	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/odb"
)

// ErrNoQuestion means that a decision does not answer the open question of an integration.
var ErrNoQuestion = errors.New("no such question is open")

func (d deployment) questionID() string {
	return fmt.Sprintf("%.6x", sha256.Sum256(fmt.Append(nil, d.digests(), d.restoredMillis())))
}

// deployed describes the active version of a service.
func (s *Store) deployed(ctx context.Context, service odb.Definition) (deployment, error) {
	spec, exists := odb.Find[*odb.ServiceSpec](s.cfg.Snapshot(), "service", service.Name)
	if !exists {
		return deployment{}, nil
	}
	return s.deploymentOf(ctx, spec.Hash)
}

// eachHead calls visit for each deployed service that has a readable memory, also under a former name.
func (s *Store) eachHead(ctx context.Context, visit func(odb.Definition, head) error) error {
	ids, failure := smallstate.IntegrationMemory.Suffixes(ctx, s.cfg.Cursors)
	snap := s.cfg.Snapshot()
	services := snap.List("service")
	for _, id := range ids {
		h, err := s.readHead(ctx, id)
		if err != nil && !errors.Is(err, errDamaged) { // the runs report damage
			return err
		}
		i := slices.IndexFunc(services, func(d odb.Definition) bool { return d.ID == id })
		if i < 0 {
			i = slices.IndexFunc(services, func(d odb.Definition) bool {
				return !slices.Contains(ids, d.ID) && h.sharesTrigger(ownerOf(snap, d))
			})
		}
		if err == nil && i >= 0 {
			failure = errors.Join(failure, visit(services[i], h))
		}
	}
	return failure
}

// Unconfirmed returns the open questions by the name of their service, without loading any keys. With an error, it
// returns those that it could read.
func (s *Store) Unconfirmed(ctx context.Context) (map[string]integrationapi.UnconfirmedKeys, error) {
	open := map[string]integrationapi.UnconfirmedKeys{}
	return open, s.eachHead(ctx, func(service odb.Definition, h head) error {
		d, err := s.deployed(ctx, service)
		if err != nil {
			return err
		}
		q := integrationapi.UnconfirmedKeys{ID: d.questionID(), Keys: h.Undecided, Reason: h.Reason, Since: h.Since, Targets: d.names(undecided)}
		if added, reason := h.doubts(d); added&undecided != 0 { // no run has noticed it yet
			q.Keys, q.Reason, q.Since = h.Keys, reason, service.Updated
			if reason == integrationapi.UnconfirmedRestored {
				q.Since = d.restored
			}
		}
		if q.Keys > 0 && len(q.Targets) > 0 {
			open[service.Name] = q
		}
		return nil
	})
}

// HasDeliveredAll reports whether the targets that overwrite have received every remembered key since the last change or
// restore.
func (s *Store) HasDeliveredAll(ctx context.Context, service odb.Definition) (bool, error) {
	h, err := s.readHead(ctx, service.ID)
	if err != nil {
		return false, err
	}
	d, err := s.deployed(ctx, service)
	return err == nil && h.Keys > 0 && h.Due == 0 && d.flags()&due != 0 && h.describes(d), err
}

// update calls change between two runs, with a loaded journal whose basis is d.
func (s *Store) update(ctx context.Context, service odb.Definition, d deployment, change func(*journal, *operations)) error {
	return s.exclusively(ctx, service, func(j *journal, w *writer) error {
		if err := s.load(ctx, j, w); err != nil {
			return err
		}
		if err := j.rebase(ctx, w, d, j.basis.Fields, s.cfg.Now()); err != nil {
			return err
		}
		var o operations
		change(j, &o)
		return j.append(ctx, w, o)
	})
}

// Decide answers a question of [Store.Unconfirmed], and returns the number of its keys. To deliver their records
// again, it forgets them. The error is [ErrNoQuestion], or [ErrBusy] as in [Store.ForgetAll].
func (s *Store) Decide(ctx context.Context, service odb.Definition, decision integrationapi.KeysDecision) (keys int, err error) {
	d, err := s.deployed(ctx, service)
	if err != nil {
		return 0, err
	}
	if d.flags()&undecided == 0 || d.questionID() != decision.ID {
		return 0, ErrNoQuestion
	}
	err = s.update(ctx, service, d, func(j *journal, o *operations) {
		for _, key := range j.table.flags.keysWith(undecided) {
			keys++
			if decision.Action == integrationapi.KeysRedeliver {
				j.table.remove(key)
				o.add(opForget, key)
			} else {
				j.table.setFlags(o, key, j.table.flags.of(key)&^undecided)
			}
		}
	})
	if err == nil && keys == 0 {
		err = ErrNoQuestion
	}
	return keys, err
}

// Adopt gives the memories of an earlier release their basis, so that a change before their next run is noticed. Call
// it regularly from one goroutine. It does nothing until the upgrade is complete, and after it has succeeded.
func (s *Store) Adopt(ctx context.Context) error {
	if s.adopted || s.cfg.Snapshot().IsUnmigrated() {
		return nil
	}
	err := s.eachHead(ctx, func(service odb.Definition, h head) error {
		if h.Targets != nil {
			return nil
		}
		d, err := s.deployed(ctx, service)
		if err != nil || d.targets == nil {
			return err
		}
		return s.update(ctx, service, d, func(*journal, *operations) {})
	})
	s.adopted = err == nil
	return err
}
