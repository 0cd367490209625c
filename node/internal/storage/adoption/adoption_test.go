package adoption_test

import (
	"context"
	"log/slog"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/node/internal/storage/adoption"
	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

// former has the stored specs of an earlier release, and what the migration makes of each.
var former = map[string][2]string{
	"service/s":         {`{"engine":"go"}`},
	"security/hook":     {`{"type":"hmac","hmac":{"secret":{"ref":"env:A"}}}`},
	"security/named":    {`{"type":"jwt","jwks_url":"https://a.example","audience":["orders"]}`},
	"security/any":      {`{"type":"jwt","jwks_url":"https://a.example"}`, `{"type":"jwt","jwks_url":"https://a.example","audience":["*"]}`},
	"channel/public":    {`{"path":"/a","service":"s"}`},
	"channel/separate":  {`{"path":"/b","service":"s","security":["hook"],"params":"separate"}`},
	"channel/signed":    {`{"path":"/c","service":"s","security":["any","hook"]}`, `{"path":"/c","service":"s","security":["any","hook"],"params":"merge"}`},
	"outgoing/mail":     {`{"type":"imap","host":"h","username":"u","ping_every":"5m"}`},
	"channel/moved":     {`{"transport":"imap","connection":"mail","service":"s"}`},
	"outgoing/broker":   {`{"type":"mqtt","host":"h"}`},
	"channel/one-node":  {`{"transport":"mqtt","connection":"broker","mqtt":{"topics":["a"]},"service":"s","nodes":"n1"}`},
	"channel/on-disk":   {`{"transport":"mqtt","connection":"broker","mqtt":{"topics":["a"]},"readings":{"buffer":"disk"},"service":"s"}`},
	"job/cron-weekdays": {`{"service":"s","cron":"0 10 * * 2-6"}`},
	"job/quartz":        {`{"service":"s","cron":"0 0 10 ? * 2-6"}`, `{"service":"s","cron":"0 0 10 ? * TUE-SAT"}`},
	"channel/flagged": {
		`{"transport":"imap","connection":"mail","imap":{"after":"flag"},"service":"s"}`,
		`{"transport":"imap","connection":"mail","imap":{"after":"flag","flag":"\\Seen"},"service":"s"}`,
	},
	"channel/all-nodes": {
		`{"transport":"mqtt","connection":"broker","mqtt":{"topics":["a"]},"service":"s"}`,
		`{"transport":"mqtt","connection":"broker","mqtt":{"topics":["a"]},"readings":{"buffer":"memory"},"service":"s"}`,
	},
	"identity/by-address": {
		`{"roles":{"a@a.example":"viewer"},"issuer":"https://a.example","client_id":"c","groups_claim":"email"}`,
		`"allow_unverified_email":true`,
	},
}

// cluster is a real ODB whose members and upgrade the test controls.
type cluster struct {
	*sqldb.DB

	nodes    int
	upgraded bool
}

func (c *cluster) ListMembers(context.Context) ([]odb.Member, error) {
	return make([]odb.Member, c.nodes), nil
}

func must[T any](value T, err error) func(*testing.T) T {
	return func(t *testing.T) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return value
	}
}

func check(t *testing.T, err error) {
	t.Helper()
	must(0, err)(t)
}

func open(t *testing.T, nodes int) (*cluster, *adoption.Manager) {
	t.Helper()
	c := &cluster{DB: must(sqldb.Open(t.Context(), sqldb.Config{DSN: "sqlite:" + filepath.Join(t.TempDir(), "odb")}))(t), nodes: nodes}
	t.Cleanup(func() { check(t, c.Close()) })
	var changes []odb.Change
	for key, specs := range former {
		kind, name, _ := strings.Cut(key, "/")
		changes = append(changes, odb.Change{Op: odb.Create, Kind: kind, Name: name, Spec: []byte(specs[0])})
	}
	must(c.Apply(t.Context(), odb.ChangeSet{Changes: changes}))(t)
	return c, &adoption.Manager{
		Integrations: func(context.Context, *odb.Snapshot, func(adoption.Setting) bool) ([]adoption.Setting, error) {
			return nil, nil
		},
		Node: "n1", Store: c, Cursors: c, Announce: func(int64) {}, Log: slog.New(slog.DiscardHandler),
		Running: func() *odb.Snapshot { return adoption.BeforeMigration(c.load(t)) },
		Upgraded: func(context.Context) error {
			if c.upgraded {
				return nil
			}
			return odb.Errorf(odb.Invalid, "check", "", "finish upgrading")
		},
	}
}

func (c *cluster) load(t *testing.T) *odb.Snapshot {
	t.Helper()
	return must(c.Load(t.Context()))(t)
}

func migrate(t *testing.T, nodes int) (*cluster, *adoption.Manager) {
	t.Helper()
	c, m := open(t, nodes)
	c.upgraded = true
	check(t, m.Migrate(t.Context()))
	return c, m
}

func wantUndecided(t *testing.T, m *adoption.Manager, snap *odb.Snapshot, want string) []adoption.Setting {
	t.Helper()
	settings := must(m.Undecided(t.Context(), snap))(t)
	var names []string
	for _, s := range settings {
		names = append(names, s.Definition.Name)
	}
	slices.Sort(names)
	if got := strings.Join(names, " "); got != want {
		t.Errorf("the undecided settings are those of %q, want %q", got, want)
	}
	return settings
}

const allPinned = "all-nodes any by-address flagged signed"

func TestMigration(t *testing.T) {
	t.Parallel()
	c, m := open(t, 3)
	before := c.load(t)
	check(t, m.Migrate(t.Context()))
	if must(m.IsMigrated(t.Context()))(t) || c.load(t).Revision() != before.Revision() {
		t.Fatal("the definitions were migrated before the upgrade was complete")
	}

	c.upgraded = true
	check(t, m.Migrate(t.Context()))
	after := c.load(t)
	for d := range after.All() {
		want := former[d.Key()][1]
		if changed := d.Version > 1; changed != (want != "") || !strings.Contains(string(d.Spec), want) {
			t.Errorf("%s is %s in version %d, want %q", d.Key(), d.Spec, d.Version, want)
		}
	}
	wantUndecided(t, m, after, allPinned)

	must(c.Apply(t.Context(), odb.ChangeSet{Changes: []odb.Change{{Op: odb.Create, Kind: "security", Name: "new", Spec: []byte(former["security/any"][0])}}}))(t)
	check(t, m.Migrate(t.Context()))
	if d, _ := c.load(t).Get("security", "new"); d.Version != 1 {
		t.Errorf("a new definition was pinned: %s", d.Spec)
	}
	if plan := odb.PlanTo(after, must(m.Earlier(t.Context(), before))(t).Snapshot); len(plan) > 0 {
		t.Errorf("a rollback across the migration changes %+v", plan)
	}
}

// withoutMarks fails at the last step of a migration.
type withoutMarks struct{ *cluster }

func (withoutMarks) SetMark(context.Context, string, string) error {
	return odb.Errorf(odb.Unavailable, "set mark", "", "no quorum")
}

func TestInterruptedMigrationOffersNoDecision(t *testing.T) {
	t.Parallel()
	c, m := open(t, 3)
	c.upgraded, m.Store = true, withoutMarks{c}
	if err := m.Migrate(t.Context()); odb.KindOf(err) != odb.Unavailable {
		t.Fatalf("the migration ended with %v", err)
	}
	wantUndecided(t, m, c.load(t), "")

	m.Store = c
	check(t, m.Migrate(t.Context()))
	wantUndecided(t, m, c.load(t), allPinned)
}

func TestSingleNodeAdoptsTheDiskBuffer(t *testing.T) {
	t.Parallel()
	c, m := migrate(t, 1)
	wantUndecided(t, m, c.load(t), "any by-address flagged signed")
	c.nodes = 2
	wantUndecided(t, m, c.load(t), allPinned)
}

// The first upgraded node runs what the migration will store, and no reading waits on disk unless it did before.
func TestBehaviorBeforeTheMigration(t *testing.T) {
	t.Parallel()
	c, m := open(t, 3)
	running := adoption.BeforeMigration(c.load(t))
	var edits []odb.Change
	for _, d := range odb.Each[odb.Spec](running) {
		spec, want := must(odb.Encode(d.S))(t), former[d.Key()][1]
		if d.Name == "one-node" {
			want = `"buffer":"memory"`
		}
		if !strings.Contains(string(spec), want) {
			t.Errorf("%s runs as %s, want %s", d.Key(), spec, want)
		}
		if d.Kind != "job" {
			edits = append(edits, odb.Change{Op: odb.Update, Kind: d.Kind, Name: d.Name, Spec: spec})
		}
	}
	for _, edit := range must(m.Storable(t.Context(), edits))(t) {
		if stored, _ := running.Get(edit.Kind, edit.Name); string(edit.Spec) != string(stored.Spec) {
			t.Errorf("saving %s unchanged stores %s, want %s", edit.Key(), edit.Spec, stored.Spec)
		}
	}
}

func TestEachPinCanBeAdoptedOrKept(t *testing.T) {
	t.Parallel()
	c, m := migrate(t, 3)
	for _, s := range wantUndecided(t, m, c.load(t), allPinned) {
		if s.Safe == "" {
			check(t, m.Keep(t.Context(), s))
			continue
		}
		d := s.Definition
		must(c.Apply(t.Context(), odb.ChangeSet{Changes: []odb.Change{{Op: odb.Update, Kind: d.Kind, Name: d.Name, Base: d.Version, Spec: s.Adopted()}}}))(t)
	}
	wantUndecided(t, m, c.load(t), "")
}

func TestPinsSurviveFilesThatOmitThem(t *testing.T) {
	t.Parallel()
	c, m := migrate(t, 3)
	must(c.Apply(t.Context(), odb.ChangeSet{Changes: []odb.Change{{Op: odb.Create, Kind: "security", Name: "chosen", Spec: []byte(former["security/any"][1])}}}))(t)
	snap := c.load(t)
	changed := func(specs map[string]string) (names []string) {
		var docs []odb.Document
		for key, spec := range specs {
			kind, name, _ := strings.Cut(key, "/")
			docs = append(docs, odb.Document{Kind: kind, Name: name, Spec: []byte(spec)})
		}
		check(t, m.RetainPins(t.Context(), snap, docs))
		for _, p := range must(odb.NewPlan(odb.PlanInput{Current: snap, Documents: docs}))(t) {
			names = append(names, p.Name)
		}
		return names
	}
	for key, specs := range former {
		if got := changed(map[string]string{key: specs[0]}); len(got) > 0 {
			t.Errorf("the file of %s changes it", key)
		}
	}
	if got := changed(map[string]string{"channel/on-disk": former["channel/all-nodes"][0]}); len(got) > 0 {
		t.Error("a file without a buffer has removed the choice of the disk buffer")
	}
	for key, spec := range map[string]string{
		"security/chosen": former["security/any"][0], // a value that a user has written is no pin
		"security/any":    `{"type":"jwt","jwks_url":"https://a.example","audience":[]}`,
		"channel/flagged": former["channel/moved"][0],
	} {
		if got := changed(map[string]string{key: spec}); len(got) != 1 {
			t.Errorf("%s does not change %s", spec, key)
		}
	}
}

// A replica of the previous release stores these bytes too when a definition follows a rename.
func TestRenameRetainsFormerValues(t *testing.T) {
	t.Parallel()
	c, _ := open(t, 1)
	const spec = `{"url":"https://a.example","security":"hook","extend_timeout":true,"wait_throttled":true}`
	for _, change := range []odb.Change{
		{Op: odb.Create, Kind: "outgoing", Name: "erp", Spec: []byte(spec)},
		{Op: odb.Rename, Kind: "security", Name: "hook", NewName: "signature", Base: 1},
	} {
		must(c.Apply(t.Context(), odb.ChangeSet{Changes: []odb.Change{change}}))(t)
	}
	got, _ := c.load(t).Get("outgoing", "erp")
	if want := strings.Replace(spec, "hook", "signature", 1); string(got.Spec) != want {
		t.Errorf("the connection is stored as %s, want %s", got.Spec, want)
	}
}
