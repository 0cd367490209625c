package admin

import (
	"bytes"
	"encoding/json"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strconv"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/changeset"
	"signalbox.internal/node/internal/ops/specwarnings"
	"signalbox.internal/odb"
)

// createDefinition makes a definition that must not exist.
func (a *API) createDefinition(c *endpoint.Call) (any, error) {
	in, err := decode[api.CreateDefinition](c)
	if err != nil {
		return nil, err
	}
	reason, err := c.Reason(in.Reason)
	if err != nil {
		return nil, err
	}
	c.About(c.Param("kind"), in.Name)
	return a.save(c, target{c.Param("kind"), odb.CleanName(in.Name), condition{create: true}, reason, "/name"}, in.Spec)
}

// putDefinition replaces a definition, or creates one with If-None-Match: *.
func (a *API) putDefinition(c *endpoint.Call) (any, error) {
	cond, err := conditionOf(c)
	if err != nil {
		return nil, err
	}
	in, err := decode[api.UpdateDefinition](c)
	if err != nil {
		return nil, err
	}
	reason, err := c.Reason(in.Reason)
	if err != nil {
		return nil, err
	}
	return a.save(c, target{c.Param("kind"), odb.CleanName(c.Param("name")), cond, reason, ""}, in.Spec)
}

// target is the definition that a write means.
type target struct {
	kind, name string
	cond       condition
	reason     string
	namePlace  string // pointer to the name in the body; empty when it is in the path
}

// save writes one spec: decoded, sealed, compared, applied.
func (a *API) save(c *endpoint.Call, t target, spec json.RawMessage) (any, error) {
	if _, ok := odb.KindNamed(t.kind); !ok {
		return nil, odb.UnknownKind(t.kind)
	}
	if err := changeset.MayChangeKind(c, t.kind); err != nil { // before the comparison, which would confirm a guessed secret
		return nil, err
	}
	if err := odb.CheckName(t.name); err != nil {
		return nil, odb.Faults{{Pointer: t.namePlace, Message: err.Error()}}.Err("save", t.kind)
	}
	snap, err := a.env.Newest(c.Context())
	if err != nil {
		return nil, err
	}
	def, exists := snap.Get(t.kind, t.name)
	if err := t.cond.holds(t.kind, t.name, def, exists); err != nil {
		return nil, err
	}
	after, err := a.cfg.Changes.Canonical(c, snap, t.kind, t.name, spec)
	if err != nil {
		return nil, endpoint.SpecFaults(err)
	}
	ignored := specwarnings.Texts(specwarnings.Ignored(t.kind, t.name, spec))
	if exists && bytes.Equal(def.Spec, after) {
		warnings := slices.Concat(ignored, specwarnings.Texts(a.cfg.Changes.Warnings.Definition(def.Kind, def.Name, def.Spec, snap)))
		c.Writer.Header().Set("ETag", changeset.ETag(def.Version))
		return api.Written{Definition: def.Public(), Running: a.cfg.Changes.Runs(def.Revision), Problems: a.cfg.Changes.ProblemsOf(def), Warnings: warnings}, nil
	}
	if err := specwarnings.CheckWSDL(t.kind, t.name, after); err != nil {
		return nil, endpoint.SpecFaults(err)
	}
	change := odb.Change{Op: odb.Create, Kind: t.kind, Name: t.name, Spec: after}
	if exists {
		change.Op, change.Base = odb.Update, def.Version
	}
	if err := a.cfg.Changes.Warnings.CheckKeyPairs(snap, []odb.Change{change}); err != nil {
		return nil, endpoint.SpecFaults(err)
	}
	return a.written(c, t.reason, change, ignored...)
}

// renameDefinition gives a definition another name; what refers to it follows.
func (a *API) renameDefinition(c *endpoint.Call) (any, error) {
	cond, err := conditionOf(c)
	if err != nil {
		return nil, err
	}
	in, err := decode[api.RenameDefinition](c)
	if err != nil {
		return nil, err
	}
	reason, err := c.Reason(in.Reason)
	if err != nil {
		return nil, err
	}
	kind, name, to := c.Param("kind"), odb.CleanName(c.Param("name")), odb.CleanName(in.Name)
	if k, ok := odb.KindNamed(kind); ok && k.Fixed {
		return nil, odb.Errorf(odb.Invalid, "rename", kind+"/"+name, "the name of a %s is set in its code; rename it there and redeploy", kind)
	}
	if err := odb.CheckName(to); err != nil {
		return nil, odb.Faults{{Pointer: "/name", Message: err.Error()}}.Err("rename", kind+"/"+name)
	}
	snap, def, err := a.basis(c, kind, name, cond)
	if err != nil {
		return nil, err
	}
	if other, taken := snap.Get(kind, to); taken {
		return nil, conflict(other, "%s %q already exists", kind, to)
	}
	spec, err := odb.Decode(kind, def.Spec)
	if err != nil {
		return nil, err
	}
	if err := a.cfg.Sealer.Reseal(kind, name, to, spec); err != nil {
		return nil, err
	}
	after, err := odb.Encode(spec)
	if err != nil {
		return nil, err
	}
	return a.written(c, reason, odb.Change{Op: odb.Rename, Kind: kind, Name: name, NewName: to, Spec: after, Base: def.Version})
}

// basis returns the newest state of a definition when it is what cond says.
func (a *API) basis(c *endpoint.Call, kind, name string, cond condition) (*odb.Snapshot, odb.Definition, error) {
	if _, ok := odb.KindNamed(kind); !ok {
		return nil, odb.Definition{}, odb.UnknownKind(kind)
	}
	if cond.create {
		return nil, odb.Definition{}, endpoint.Reject(http.StatusBadRequest, api.CodeBadRequest, "If-None-Match does not apply here; use If-Match")
	}
	snap, err := a.env.Newest(c.Context())
	if err != nil {
		return nil, odb.Definition{}, err
	}
	def, exists := snap.Get(kind, name)
	return snap, def, cond.holds(kind, name, def, exists)
}

// deleteDefinition deletes a definition that nothing refers to.
func (a *API) deleteDefinition(c *endpoint.Call) (any, error) {
	cond, err := conditionOf(c)
	if err != nil {
		return nil, err
	}
	reason, err := c.Reason("")
	if err != nil {
		return nil, err
	}
	kind, name := c.Param("kind"), odb.CleanName(c.Param("name"))
	_, def, err := a.basis(c, kind, name, cond)
	if err != nil {
		return nil, err
	}
	return a.cfg.Changes.Apply(c, reason, []odb.Change{{Op: odb.Delete, Kind: kind, Name: name, Base: def.Version}})
}

// written applies one change and answers with the definition after it.
func (a *API) written(c *endpoint.Call, reason string, change odb.Change, warnings ...string) (any, error) {
	rev, err := a.cfg.Changes.Commit(c, reason, []odb.Change{change})
	name := change.Name
	switch {
	case change.Op == odb.Rename:
		name = change.NewName
	case err != nil:
		err = endpoint.SpecFaults(err)
	}
	if err != nil {
		return nil, err
	}
	i := slices.IndexFunc(rev.Changes, func(e odb.LogEntry) bool { return e.Kind == change.Kind && e.Name == name })
	if i < 0 {
		return nil, errors.New("the committed revision " + strconv.FormatInt(rev.Revision, 10) + " does not contain its own change")
	}
	e := rev.Changes[i]
	def := odb.Definition{ID: e.ID, Kind: e.Kind, Name: e.Name, Version: e.Version, Revision: rev.Revision, Spec: e.After, Updated: rev.At}
	running := a.cfg.Changes.Await(c, rev.Revision)
	c.Writer.Header().Set("ETag", changeset.ETag(def.Version))
	if change.Op == odb.Create {
		c.Status = http.StatusCreated
		c.Writer.Header().Set("Location", api.Prefix+"/definitions/"+url.PathEscape(def.Kind)+"/"+url.PathEscape(def.Name))
	}
	warnings = slices.Concat(warnings, specwarnings.Texts(a.cfg.Changes.Warnings.Definition(def.Kind, def.Name, def.Spec, a.cfg.Snapshot())), a.cfg.Changes.Backlog.CommittedOrphans(c.Context(), rev))
	return api.Written{Definition: def.Public(), Changed: true, Running: running, Problems: a.cfg.Changes.ProblemsOf(changeset.ChangedBy(rev)...), Warnings: warnings}, nil
}
