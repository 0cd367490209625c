package project_test

import (
	"bytes"
	"encoding/json"
	"log/slog"
	"path/filepath"
	"strings"
	"testing"

	"signalbox.internal/node/api/merge"
	"signalbox.internal/node/internal/ops/project"
	"signalbox.internal/node/internal/promote"
	"signalbox.internal/node/internal/traffic/topics"
	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

// cluster is an ODB that is promoted to as the admin API does it, but without encryption and compilers.
type cluster struct {
	t     *testing.T
	db    *sqldb.DB
	actor odb.Actor
}

var unencrypted = promote.Secrets{
	Seal:   promote.RetainSecrets,
	Reseal: func(_, _, _ string, _ odb.Spec) error { return nil },
	Open:   func(_, _, _ string, s odb.Secret) (string, error) { return s.Ref(), nil },
}

func ok[V any](v V, err error) func(*testing.T) V {
	return func(t *testing.T) V {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return v
	}
}

func newCluster(t *testing.T) *cluster {
	db := ok(sqldb.Open(t.Context(), sqldb.Config{DSN: "sqlite:" + filepath.Join(t.TempDir(), "odb"), Log: slog.New(slog.DiscardHandler)}))(t)
	t.Cleanup(func() { _ = db.Close() })
	return &cluster{t: t, db: db}
}

func (c *cluster) snap() *odb.Snapshot { return ok(c.db.Load(c.t.Context()))(c.t) }

func (c *cluster) at(revision int64) *odb.Snapshot {
	return ok(c.db.StateAt(c.t.Context(), revision))(c.t)
}

func (c *cluster) journal() project.Journal { return ok(project.ReadJournal(c.t.Context(), c.db))(c.t) }

func (c *cluster) apply(changes ...odb.Change) {
	c.t.Helper()
	if len(changes) > 0 {
		ok(c.db.Apply(c.t.Context(), odb.ChangeSet{Actor: c.actor, Changes: changes}))(c.t)
	}
}

// do runs steps that are separated by semicolons: "KIND/NAME {FIELDS}" creates a definition or sets
// fields, "KIND/NAME -" deletes it, and "KIND/NAME NEW" renames it.
func (c *cluster) do(steps string) {
	c.t.Helper()
	for step := range strings.SplitSeq(steps, ";") {
		key, argument, found := strings.Cut(strings.TrimSpace(step), " ")
		if !found {
			continue
		}
		kind, name, _ := strings.Cut(key, "/")
		d, exists := c.snap().Get(kind, name)
		change := odb.Change{Op: odb.Delete, Kind: kind, Name: name, Base: d.Version}
		if argument[0] == '{' {
			var fields map[string]json.RawMessage
			json.Unmarshal(odb.BoundSpec(d.Spec), &fields)
			json.Unmarshal(ok(odb.ParseDocuments("step", []byte("{kind: k, name: k, spec: "+argument+"}")))(c.t)[0].Spec, &fields)
			change.Op, change.Spec = odb.Create, ok(json.Marshal(fields))(c.t)
			if exists {
				change.Op = odb.Update
			}
		} else if argument != "-" {
			change.Op, change.NewName = odb.Rename, argument
		}
		c.apply(change)
	}
}

// export returns the cluster's project, or a part of it.
func (c *cluster) export(keys ...string) merge.Input {
	c.t.Helper()
	snap := c.snap()
	omit := func(kind string) bool { return kind == "variable" || merge.IsProtected(kind) }
	p := ok(promote.Export(snap, nil, omit))(c.t)
	ok(0, project.History(c.db.History).Annotate(c.t.Context(), p.Source, omit))(c.t)
	p.Source.ID = "test"
	if len(keys) > 0 {
		p = ok(promote.Narrow(p, keys, promote.Needs(snap, func(string) []string { return nil })))(c.t)
	}
	in := merge.Input{Source: *p.Source, Packages: []odb.Package{}, Matches: topics.Matches}
	for _, d := range p.Definitions {
		in.Documents = append(in.Documents, ok(odb.ParseDocuments(d.Name, []byte(d.Text)))(c.t)...)
	}
	for _, pkg := range p.Packages {
		in.Packages = append(in.Packages, odb.Package{Name: pkg.Package, Engine: "typescript", Hash: pkg.Hash, Services: pkg.Services})
	}
	return in
}

func (c *cluster) plan(in merge.Input) merge.Result {
	in.Target = c.snap()
	in.Origins = c.journal().At(in.Target.Revision())
	return c.resolve(ok(merge.Merge(in))(c.t))
}

func (c *cluster) resolve(r merge.Result) merge.Result {
	if len(r.Errors) == 0 {
		resolved := promote.Resolve(c.snap(), r.Changes, unencrypted)
		r.Changes, r.Errors = odb.Changes(resolved.Planned), resolved.Errors
	}
	return r
}

func applicable(r merge.Result) bool { return r.Conflicts()+len(r.Errors) == 0 }

func (c *cluster) merge(in merge.Input) merge.Result {
	c.t.Helper()
	r := c.plan(in)
	if applicable(r) {
		r.Origins.Stamp(in.Source, promotionapi.Attribution{}, "")
		c.commit(r.Changes, r.Origins)
	}
	return r
}

func (c *cluster) revert(revision int64, answers promotionapi.MergeAnswers) merge.Result {
	c.t.Helper()
	j, now := c.journal(), c.snap()
	r := c.resolve(merge.Revert(merge.Version{Snapshot: c.at(revision - 1), Origins: j.At(revision - 1)},
		merge.Version{Snapshot: c.at(revision), Origins: j.Committed(revision)}, merge.Version{Snapshot: now, Origins: j.At(now.Revision())}, answers, topics.Matches))
	if applicable(r) {
		c.commit(r.Changes, r.Origins)
	}
	return r
}

func (c *cluster) planRollback(target *odb.Snapshot) ([]odb.PlannedChange, []string) {
	planned, warnings, err := project.History(c.db.History).Rollback(c.t.Context(), c.snap(), target)
	return ok(planned, err)(c.t), warnings
}

func (c *cluster) commit(changes []odb.Change, origins merge.Origins) {
	c.t.Helper()
	if w := c.journal().Write(origins, c.snap().Revision(), len(changes) > 0, 0); w != nil {
		ok(c.db.ApplyJournaled(c.t.Context(), odb.ChangeSet{Changes: changes}, *w))(c.t)
	} else {
		c.apply(changes...)
	}
}

// backUp returns a function that restores the current state into a new database.
func (c *cluster) backUp() (restore func()) {
	var dump bytes.Buffer
	ok(c.db.Dump(c.t.Context(), &dump, nil))(c.t)
	return func() {
		c.db.Close()
		c.db = newCluster(c.t).db
		ok(c.db.Restore(c.t.Context(), bytes.NewReader(dump.Bytes()), nil))(c.t)
	}
}
