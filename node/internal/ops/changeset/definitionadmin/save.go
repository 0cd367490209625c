package definitionadmin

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
	"signalbox.internal/node/internal/ops/consequence"
	"signalbox.internal/node/internal/ops/specwarnings"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/node/wire/revisionapi"
	"signalbox.internal/odb"
)

// createDefinition makes a definition that must not exist.
func (h Handlers) createDefinition(c *endpoint.Call, in definitionapi.CreateDefinitionInput) (definitionapi.Written, error) {
	reason, err := c.Reason(in.Body.Reason)
	if err != nil {
		return definitionapi.Written{}, err
	}
	c.About(in.Kind, in.Body.Name)
	return h.save(c, target{in.Kind, odb.CleanName(in.Body.Name), condition{create: true}, reason, "/name"}, in.Body.Spec)
}

// putDefinition replaces a definition, or creates one with If-None-Match: *.
func (h Handlers) putDefinition(c *endpoint.Call, in definitionapi.PutDefinitionInput) (definitionapi.Written, error) {
	cond, err := conditionOf(c)
	if err != nil {
		return definitionapi.Written{}, err
	}
	reason, err := c.Reason(in.Body.Reason)
	if err != nil {
		return definitionapi.Written{}, err
	}
	return h.save(c, target{in.Kind, odb.CleanName(in.Name), cond, reason, ""}, in.Body.Spec)
}

// target is the definition that a write means.
type target struct {
	kind, name string
	cond       condition
	reason     string
	namePlace  string // pointer to the name in the body; empty when it is in the path
}

// save writes one spec: decoded, sealed, compared, applied.
func (h Handlers) save(c *endpoint.Call, t target, spec json.RawMessage) (definitionapi.Written, error) {
	if _, ok := odb.KindNamed(t.kind); !ok {
		return definitionapi.Written{}, odb.UnknownKind(t.kind)
	}
	if err := changeset.MayChangeKind(c, t.kind); err != nil { // before the comparison, which would confirm a guessed secret
		return definitionapi.Written{}, err
	}
	if err := odb.CheckName(t.name); err != nil {
		return definitionapi.Written{}, odb.FaultAt(t.namePlace, err).Err("save", t.kind)
	}
	snap, err := c.Env.Newest(c.Context())
	if err != nil {
		return definitionapi.Written{}, err
	}
	def, exists := snap.Get(t.kind, t.name)
	if err := t.cond.holds(t.kind, t.name, def, exists); err != nil {
		return definitionapi.Written{}, err
	}
	after, err := h.Changes.Canonical(c, snap, t.kind, t.name, spec)
	if err != nil {
		return definitionapi.Written{}, endpoint.SpecFaults(err)
	}
	ignored := specwarnings.Ignored(t.kind, t.name, spec)
	if exists && bytes.Equal(def.Spec, after) {
		warnings := slices.Concat(ignored, h.Changes.Warnings.Definition(def.Kind, def.Name, def.Spec, snap))
		c.Writer.Header().Set("ETag", changeset.ETag(def.Version))
		return definitionapi.Written{
			Definition: def.Public(), Running: h.Changes.Runs(def.Revision), Problems: h.Changes.ProblemsOf(def),
			Warnings: specwarnings.Texts(warnings), Notices: specwarnings.Notices(warnings),
		}, nil
	}
	if err := specwarnings.CheckWSDL(t.kind, t.name, after); err != nil {
		return definitionapi.Written{}, endpoint.SpecFaults(err)
	}
	change := odb.Change{Op: odb.Create, Kind: t.kind, Name: t.name, Spec: after}
	if exists {
		change.Op, change.Base = odb.Update, def.Version
	}
	if err := h.Changes.Warnings.CheckKeyPairs(snap, []odb.Change{change}); err != nil {
		return definitionapi.Written{}, endpoint.SpecFaults(err)
	}
	if err := h.Changes.CheckRules(c, snap, []odb.Change{change}); err != nil {
		return definitionapi.Written{}, endpoint.SpecFaults(err)
	}
	if err := h.Changes.Tools.Check(c.Context(), snap, []odb.Change{change}, nil); err != nil {
		return definitionapi.Written{}, endpoint.SpecFaults(err)
	}
	return h.written(c, snap, t.reason, change, ignored...)
}

// renameDefinition gives a definition another name; what refers to it follows.
func (h Handlers) renameDefinition(c *endpoint.Call, in definitionapi.RenameDefinitionInput) (definitionapi.Written, error) {
	cond, err := conditionOf(c)
	if err != nil {
		return definitionapi.Written{}, err
	}
	reason, err := c.Reason(in.Body.Reason)
	if err != nil {
		return definitionapi.Written{}, err
	}
	kind, name, to := in.Kind, odb.CleanName(in.Name), odb.CleanName(in.Body.Name)
	if k, ok := odb.KindNamed(kind); ok && k.Fixed {
		return definitionapi.Written{}, odb.Errorf(odb.Invalid, "rename", kind+"/"+name, "the name of a %s is set in its code; rename it there and redeploy", kind)
	}
	if err := odb.CheckName(to); err != nil {
		return definitionapi.Written{}, odb.FaultAt("/name", err).Err("rename", kind+"/"+name)
	}
	snap, def, err := h.basis(c, kind, name, cond)
	if err != nil {
		return definitionapi.Written{}, err
	}
	if other, taken := snap.Get(kind, to); taken {
		return definitionapi.Written{}, conflict(other, "%s %q already exists", kind, to)
	}
	spec, err := odb.Decode(kind, def.Spec)
	if err != nil {
		return definitionapi.Written{}, err
	}
	if err := h.Changes.Sealer.Reseal(kind, name, to, spec); err != nil {
		return definitionapi.Written{}, err
	}
	after, err := odb.Encode(spec)
	if err != nil {
		return definitionapi.Written{}, err
	}
	return h.written(c, snap, reason, odb.Change{Op: odb.Rename, Kind: kind, Name: name, NewName: to, Spec: after, Base: def.Version})
}

// basis returns the newest state of a definition when it is what cond says.
func (h Handlers) basis(c *endpoint.Call, kind, name string, cond condition) (*odb.Snapshot, odb.Definition, error) {
	if _, ok := odb.KindNamed(kind); !ok {
		return nil, odb.Definition{}, odb.UnknownKind(kind)
	}
	if cond.create {
		return nil, odb.Definition{}, endpoint.Reject(http.StatusBadRequest, api.CodeBadRequest, "If-None-Match does not apply here; use If-Match")
	}
	snap, err := c.Env.Newest(c.Context())
	if err != nil {
		return nil, odb.Definition{}, err
	}
	def, exists := snap.Get(kind, name)
	return snap, def, cond.holds(kind, name, def, exists)
}

// deleteDefinition deletes a definition that nothing refers to.
func (h Handlers) deleteDefinition(c *endpoint.Call, in definitionapi.DeleteDefinitionInput) (revisionapi.Applied, error) {
	cond, err := conditionOf(c)
	if err != nil {
		return revisionapi.Applied{}, err
	}
	reason, err := c.Reason("")
	if err != nil {
		return revisionapi.Applied{}, err
	}
	kind, name := in.Kind, odb.CleanName(in.Name)
	snap, def, err := h.basis(c, kind, name, cond)
	if err != nil {
		return revisionapi.Applied{}, err
	}
	changes := []odb.Change{{Op: odb.Delete, Kind: kind, Name: name, Base: def.Version}}
	return h.Changes.WithConsequences(c, consequence.Change{Before: snap, Changes: changes}, func() (revisionapi.Applied, error) {
		return h.Changes.Abandoning().Apply(c, reason, changes)
	})
}

// written applies one change and answers with the definition after it.
func (h Handlers) written(c *endpoint.Call, snap *odb.Snapshot, reason string, change odb.Change, warnings ...revisionapi.FieldWarning) (definitionapi.Written, error) {
	consequences := h.Changes.Review.Consequences(c.Context(), consequence.Change{Before: snap, Changes: []odb.Change{change}})
	rev, err := h.Changes.Abandoning().Commit(c, reason, []odb.Change{change})
	name := change.Name
	switch {
	case change.Op == odb.Rename:
		name = change.NewName
	case err != nil:
		err = endpoint.SpecFaults(err)
	}
	if err != nil {
		return definitionapi.Written{}, err
	}
	i := slices.IndexFunc(rev.Changes, func(e odb.LogEntry) bool { return e.Kind == change.Kind && e.Name == name })
	if i < 0 {
		return definitionapi.Written{}, errors.New("the committed revision " + strconv.FormatInt(rev.Revision, 10) + " does not contain its own change")
	}
	e := rev.Changes[i]
	def := odb.Definition{ID: e.ID, Kind: e.Kind, Name: e.Name, Version: e.Version, Revision: rev.Revision, Spec: e.After, Updated: rev.At}
	running := h.Changes.Await(c, rev.Revision)
	c.Writer.Header().Set("ETag", changeset.ETag(def.Version))
	if change.Op == odb.Create {
		c.Status = http.StatusCreated
		c.Writer.Header().Set("Location", api.Prefix+"/definitions/"+url.PathEscape(def.Kind)+"/"+url.PathEscape(def.Name))
	}
	warnings = slices.Concat(warnings, h.Changes.Warnings.Definition(def.Kind, def.Name, def.Spec, c.Env.Running()))
	orphans := h.Changes.Backlog.CommittedOrphans(c.Context(), rev)
	return definitionapi.Written{
		Definition: def.Public(), Changed: true, Running: running, Problems: h.Changes.ProblemsOf(changeset.ChangedBy(rev)...),
		Warnings: slices.Concat(specwarnings.Texts(warnings), changeset.Texts(orphans)), Notices: specwarnings.Notices(warnings),
		Consequences: slices.Concat(consequences, orphans),
	}, nil
}
