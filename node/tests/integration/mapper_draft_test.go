package integration_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/node/wire/serviceapi"
)

// draft does what the editor's page does.
type draft struct {
	integrationapi.SaveRequest
	t      *testing.T
	n      *nodetest.Node
	sample integrationapi.Sample
}

// editorNode starts a node with the SQLite connection shop, and a service that runs statements.
func editorNode(t *testing.T, statements ...string) *nodetest.Node {
	t.Helper()
	n := nodetest.Start(t, nodetest.Options{})
	n.Apply(`{kind: outgoing, name: shop, spec: {type: sql, driver: sqlite, database: shop.sqlite}}`)
	n.Deploy("statement", `import { service } from "@signalbox/sdk";
		export const run = service({ name: "statement", handle: (ctx, [connection, sql]: string[]) => ctx.conn.sql(connection).query(sql) });`)
	n.Apply(`{kind: channel, name: statement, spec: {method: POST, path: /statement, service: statement}}`)
	for _, sql := range statements {
		awaitRows(t, n, "shop", sql, "[]")
	}
	return n
}

func awaitRows(t *testing.T, n *nodetest.Node, connection, sql, want string) {
	t.Helper()
	testkit.Succeeds(t, func() error {
		if got := n.Do("POST", "/statement", kittest.JSON(t, []string{connection, sql}), "Content-Type", "application/json"); !strings.Contains(got.Body, want) {
			return fmt.Errorf("%s: got %s; want %s", sql, got.Body, want)
		}
		return nil
	})
}

// newDraft starts from an item or a source of the gallery, and has its ID as its name.
func newDraft(t *testing.T, n *nodetest.Node, id string) *draft {
	t.Helper()
	gallery := kittest.Must(n.API.Call(t.Context(), integrationapi.IntegrationGallery, integrationapi.IntegrationGalleryInput{Name: id, Zone: "Europe/Berlin"}))(t)
	all := slices.Concat(gallery.Items, gallery.Sources)
	start := all[slices.IndexFunc(all, func(s integrationapi.Starter) bool { return s.ID == id })]
	if file, ok := start.Model.Source.Channel["file"].(map[string]any); ok {
		file["settle"], file["every"] = "0s", "50ms"
	}
	return &draft{t: t, n: n, SaveRequest: integrationapi.SaveRequest{Model: start.Model, Definitions: start.Definitions}}
}

// set merges JSON into the model.
func (d *draft) set(text string) {
	d.t.Helper()
	kittest.Check(d.t, json.Unmarshal([]byte(text), &d.Model))
}

func (d *draft) post[In, Out any](op wire.Op[wire.Body[In], Out], in In) Out {
	d.t.Helper()
	return kittest.Must(d.n.API.Call(d.t.Context(), op, wire.WithBody(in)))(d.t)
}

// has checks the JSON of a value.
func (d *draft) has(value any, wants ...string) {
	d.t.Helper()
	for _, want := range wants {
		if got := kittest.JSON(d.t, value); !strings.Contains(got, want) {
			d.t.Errorf("got %.2500s; want %s", got, want)
		}
	}
}

func (d *draft) upload(name, content string) integrationapi.Analysis {
	d.t.Helper()
	return d.analyze(integrationapi.Sample{Name: name, Content: []byte(content)}, nil)
}

func (d *draft) analyze(sample integrationapi.Sample, rename map[string]string) (out integrationapi.Analysis) {
	d.t.Helper()
	out = d.post(integrationapi.AnalyzeSample, integrationapi.AnalyzeRequest{Model: d.Model, Sample: sample, Detect: true, Rename: rename})
	d.Model, d.sample = out.Model, sample
	return out
}

func (d *draft) describe(in integrationapi.DescribeRequest) (out integrationapi.Description) {
	d.t.Helper()
	in.Model, in.Definitions, in.Sample = d.Model, d.Definitions, &d.sample
	out = d.post(integrationapi.DescribeTarget, in)
	d.Model = out.Model
	return out
}

// preview describes all targets first. It omits the code, in which any expected text could occur.
func (d *draft) preview() (out integrationapi.Preview) {
	d.t.Helper()
	for i := range d.Model.Targets {
		if got := d.describe(integrationapi.DescribeRequest{Target: &i}); got.Error != "" {
			d.t.Errorf("target %d: %s", i, got.Error)
		}
	}
	out = d.post(integrationapi.PreviewIntegration, integrationapi.PreviewRequest{Model: d.Model, Sample: &d.sample})
	out.Files, out.Stages = nil, nil
	return out
}

func (d *draft) save() (out integrationapi.Saved) {
	d.t.Helper()
	out = d.post(integrationapi.SaveIntegration, d.SaveRequest)
	d.SaveRequest = integrationapi.SaveRequest{Model: d.Model, Base: out.Base}
	return out
}

func (d *draft) dryRun() (out integrationapi.Saved) {
	d.t.Helper()
	in := d.SaveRequest
	in.DryRun = true
	out = d.post(integrationapi.SaveIntegration, in)
	return out
}

func (d *draft) saveFails(status int, want string) {
	d.t.Helper()
	if got, text := admin(d.t, d.n, "integration-editor/save", d.SaveRequest); got != status || !strings.Contains(text, want) {
		d.t.Fatalf("got %d %.1000s; want %d with %s", got, text, status, want)
	}
}

func (d *draft) open() (out integrationapi.Opened) {
	d.t.Helper()
	out = kittest.Must(d.n.API.Call(d.t.Context(), integrationapi.OpenIntegration, wire.Name{Name: d.Model.Name}))(d.t)
	d.SaveRequest, d.sample = integrationapi.SaveRequest{Model: out.Model, Base: out.Base}, integrationapi.Sample{}
	return out
}

func (d *draft) code() api.Package {
	d.t.Helper()
	source, err := d.n.API.Call(d.t.Context(), serviceapi.ShowSource, serviceapi.ShowSourceInput{Name: d.Model.Name + ".run"})
	kittest.Check(d.t, err)
	return api.Package{Name: d.Model.Name, Files: source.Files}
}

func (d *draft) deliver(name, content string) {
	d.t.Helper()
	inbox := filepath.Join(d.n.Dir, "files", d.Model.Name+"-in")
	kittest.Check(d.t, os.MkdirAll(inbox, 0o700))
	kittest.Check(d.t, os.WriteFile(inbox+".tmp", []byte(content), 0o600))
	kittest.Check(d.t, os.Rename(inbox+".tmp", filepath.Join(inbox, name)))
}
