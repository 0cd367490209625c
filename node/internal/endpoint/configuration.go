package endpoint

import (
	"context"
	"strconv"

	"signalbox.internal/odb"
)

// StaleHeader has the revision that a response is based on while the ODB is unavailable.
const StaleHeader = "X-Stale-Revision"

// Newest returns the ODB's current configuration, so a reader sees every confirmed write. Usually that
// costs one small query, because the node already runs that revision.
func (e *Env) Newest(ctx context.Context) (*odb.Snapshot, error) {
	revision, err := e.Store.Revision(ctx)
	if err != nil {
		return nil, err
	}
	if running := e.Running(); running != nil && running.Revision() == revision {
		return running, nil
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.loaded != nil && e.loaded.Revision() >= revision {
		return e.loaded, nil
	}
	snap, err := e.load(ctx)
	if err != nil {
		return nil, err
	}
	e.loaded = snap
	return snap, nil
}

// load tolerates definitions that only a newer release can read, so that the others remain usable.
func (e *Env) load(ctx context.Context) (*odb.Snapshot, error) {
	snap, err := e.Store.Load(ctx)
	if snap == nil || err == nil {
		return snap, err
	}
	e.Log.WarnContext(ctx, "cannot read some definitions", "revision", snap.Revision(), "error", err.Error())
	return snap, nil
}

// At returns the configuration as of a revision, without the definitions that this release cannot read.
func (e *Env) At(ctx context.Context, revision int64) (*odb.Snapshot, error) {
	snap, err := e.Store.StateAt(ctx, revision)
	if snap != nil {
		return snap, nil
	}
	return nil, err
}

// Readable returns the newest configuration. While the ODB is unavailable, it returns the node's
// active one and marks the response as stale.
func (c *Call) Readable() (*odb.Snapshot, error) {
	snap, err := c.Env.Newest(c.Context())
	if err == nil || odb.KindOf(err) != odb.Unavailable {
		return snap, err
	}
	running := c.Env.Running()
	if running == nil {
		return nil, err
	}
	c.MarkStale()
	return running, nil
}

// MarkStale states in the response that it does not come from the ODB.
func (c *Call) MarkStale() {
	if running := c.Env.Running(); running != nil {
		c.Writer.Header().Set(StaleHeader, strconv.FormatInt(running.Revision(), 10))
	}
}

// Find returns a readable definition. If it does not exist, the snapshot comes with the error.
func (c *Call) Find(kind, name string) (*odb.Snapshot, odb.Definition, error) {
	if _, ok := odb.KindNamed(kind); !ok {
		return nil, odb.Definition{}, odb.UnknownKind(kind)
	}
	snap, err := c.Readable()
	if err != nil {
		return nil, odb.Definition{}, err
	}
	name = odb.CleanName(name)
	def, ok := snap.Get(kind, name)
	if !ok {
		return snap, odb.Definition{}, NotFound(kind, name)
	}
	return snap, def, nil
}

// RequireKind rejects a request whose path has an unknown {kind}. It is a check for [Route.Before].
func RequireKind(c *Call) error {
	kind := c.Param("kind")
	if _, ok := odb.KindNamed(kind); !ok {
		return odb.UnknownKind(kind)
	}
	return nil
}
