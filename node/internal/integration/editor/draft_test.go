package editor

import (
	"path/filepath"
	"slices"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/integration/effective"
	"signalbox.internal/node/internal/integration/generate"
	"signalbox.internal/node/internal/payload/fileops"
	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/node/internal/runtime/engine/quickjs"
	"signalbox.internal/node/internal/runtime/rehearse"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/odb/sqldb"
)

// draft is a start of the gallery, in an editor with a real engine.
type draft struct {
	integrationapi.Starter
	t      *testing.T
	editor Editor
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func newDraft(t *testing.T, starter, sample string) *draft {
	t.Helper()
	store, err := sqldb.Open(t.Context(), sqldb.Config{DSN: "sqlite:" + filepath.Join(t.TempDir(), "odb.sqlite")})
	check(t, err)
	t.Cleanup(func() { _ = store.Close() })
	engine, err := quickjs.New(quickjs.Config{Models: generate.Load, LoadTimeout: testkit.Patience, StuckAfter: testkit.Patience, MemoryPerVM: 32 << 20})
	check(t, err)
	t.Cleanup(func() { engine.Close() })
	_, manager, err := deploy.New(deploy.Config{Store: store, Engines: deploy.Engines{"typescript": engine}, Registry: service.NewRegistry(), Generate: effective.Code})
	check(t, err)
	t.Cleanup(func() { manager.Close() })
	snapshot, err := store.Load(t.Context())
	check(t, err)
	runner := rehearse.New(rehearse.Config{Services: manager, Timeout: testkit.Patience, Local: fileops.Operations(t.TempDir())})
	items := Gallery("orders", "UTC", "").Items
	d := &draft{t: t, editor: Editor{Snapshot: snapshot, Trials: runner}}
	d.Starter = items[slices.IndexFunc(items, func(s integrationapi.Starter) bool { return s.ID == starter })]
	d.upload(sample)
	return d
}

// upload proposes the fields, the steps and the columns, as the app does until the user maps a field.
func (d *draft) upload(sample string) {
	d.t.Helper()
	d.Model.Source.Fields = nil
	in := integrationapi.AnalyzeRequest{Model: d.Model, Sample: integrationapi.Sample{Name: "sample", Content: []byte(sample)}, Detect: true, Steps: true}
	analysis, err := d.editor.Analyze(d.t.Context(), in)
	check(d.t, err)
	d.expect("error of the analysis", analysis.Error, "")
	d.Model = analysis.Model
	for i := range d.Model.Targets {
		d.Model.Targets[i].Fields = nil
		d.describe(i)
	}
}

func (d *draft) describe(target int) integrationapi.Description {
	d.t.Helper()
	out, err := d.editor.Describe(d.t.Context(), integrationapi.DescribeRequest{Model: d.Model, Target: &target, Definitions: d.Definitions})
	check(d.t, err)
	d.Model = out.Model
	return out
}

func (d *draft) expect(what, got, want string) {
	d.t.Helper()
	if got != want {
		d.t.Errorf("%s:\n got %s\nwant %s", what, got, want)
	}
}
