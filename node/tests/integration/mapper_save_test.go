package integration_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/node/wire/serviceapi"
	"signalbox.internal/node/wire/topicapi"
	"signalbox.internal/node/wire/trialapi"
)

func TestEditorRepairsChangedInput(t *testing.T) {
	t.Parallel()
	n := editorNode(t)
	d := newDraft(t, n, "file-to-table")
	d.upload("a.csv", "zip;email\n01067;a@example.com\n")
	d.preview()
	planned := d.dryRun()
	if saved := d.save(); saved.Revision != planned.Revision+1 || len(saved.Changes) != 4 {
		t.Errorf("got revision %d after %d, with %+v; want two connections, a service and a channel in one", saved.Revision, planned.Revision, saved.Changes)
	}
	d.open()
	d.has(d.dryRun(), `"changes":[],"files":[]`)

	const changed = "zip;eMail\n01069;b@example.com\n"
	d.deliver("b.csv", changed)
	var activity integrationapi.Activity
	testkit.Succeeds(t, func() error {
		if _, got := admin(t, n, "integrations/file-to-table/runs", nil); json.Unmarshal([]byte(got), &activity) != nil || activity.Changed == nil {
			return fmt.Errorf("got %s; want a changed input", got)
		}
		return nil
	})
	found := d.analyze(integrationapi.Sample{Message: activity.Changed.Input}, nil)
	d.has(found, `"renamed":{"email":"eMail"}`)
	d.has(d.dryRun().Warnings, `\"email\"`)
	d.analyze(d.sample, found.Renamed)
	d.has(d.preview(), `{"zip":"01069","email":"b@example.com"}`)
	d.save()
	d.deliver("c.csv", changed)
	awaitRows(t, n, "file-to-table.db", "SELECT * FROM file_to_table", `[{"zip":"01069","email":"b@example.com"}]`)

	for live, want := range map[bool]string{false: `"outcome":"blocked"`, true: `"outcome":"done"`} {
		tried, err := n.API.Call(t.Context(), trialapi.TryPackage, wire.WithBody(trialapi.TrialRequest{Package: d.code(), Service: "file-to-table.run", Input: []byte(`"zip;eMail\n1;x"`), Live: live}))
		kittest.Check(t, err)
		d.has(tried, want)
	}
	awaitRows(t, n, "file-to-table.db", "SELECT count(*) n FROM file_to_table", `"n":2`)
}

func TestEditorRespectsACreatedTable(t *testing.T) {
	t.Parallel()
	n := editorNode(t)
	d := newDraft(t, n, "file-to-table")
	d.upload("a.xml", "<all><place><zip>10115</zip></place><place><zip>20095</zip></place></all>")
	d.preview()
	zip := &d.Model.Targets[0].Fields[0]
	zip.Type, zip.Guessed = "integer", true
	d.save()
	d.deliver("b.xml", "<all><place><zip>10115</zip></place><place><zip>01067</zip></place></all>")
	var rejected integrationapi.RejectedRecords
	testkit.Succeeds(t, func() error {
		if _, got := admin(t, n, "integrations/file-to-table/rejected", nil); json.Unmarshal([]byte(got), &rejected) != nil || len(rejected.Items) != 1 {
			return fmt.Errorf("got %s; want one record", got)
		}
		return nil
	})
	awaitRows(t, n, "file-to-table.db", "SELECT * FROM file_to_table", `[{"zip":10115}]`)
	d.has(d.dryRun(), `"changes":[],"files":[]`)

	d.set(`{"targets":[{"sql":{"mode":"upsert","key":["zip"]},"fields":[{"type":"text","guessed":false},{"to":"file","value":{"from":"$meta.file"}}]}]}`)
	preview := d.post(integrationapi.PreviewIntegration, integrationapi.PreviewRequest{Model: d.Model, Sample: &integrationapi.Sample{Message: rejected.Items[0].ID}})
	d.has([]any{preview.Problems, preview.Data}, "column_type_differs", "column_absent", "key_not_unique", `"rejected":1`)

	d.Model.Targets[0].SQL.Table = "places"
	d.save()
	tried, err := n.API.Call(t.Context(), trialapi.TryPackage, wire.WithBody(trialapi.TrialRequest{Package: d.code(), Message: rejected.Items[0].ID, Live: true}))
	kittest.Check(t, err)
	d.has(tried, `"outcome":"done"`)
	awaitRows(t, n, "file-to-table.db", "SELECT * FROM places", `[{"zip":"01067","file":"b.xml"}]`)
}

func TestEditorRegeneratesAReleasedMapping(t *testing.T) {
	t.Parallel()
	n := editorNode(t)
	var released struct {
		Input       string
		Package     api.Package
		Definitions []integrationapi.NewDefinition
	}
	kittest.Check(t, json.Unmarshal(read(t, "../../../build/released/3e6959c/mapper/sql.json"), &released))
	_, err := n.API.Call(t.Context(), serviceapi.Deploy, wire.WithBody(serviceapi.DeployRequest{Packages: []api.Package{released.Package}}))
	kittest.Check(t, err)
	for _, def := range released.Definitions {
		n.Apply(kittest.JSON(t, def))
	}
	d := newDraft(t, n, "blank")
	d.Model.Name = released.Package.Name
	d.has(d.open(), `"edited":[],"legacy":true`)
	d.has(d.upload("a.csv", released.Input), `"removed":[]`)
	d.has(d.preview(), "Poland", "1249.5")
	d.has(d.dryRun(), `"path":"src/convert.ts","op":"delete"`, `"after":"blob"`)
	d.save()
	if d.open().Legacy {
		t.Error("the package still counts as a released mapping")
	}
}

func TestEditorOverwritesNothingUnasked(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	n := editorNode(t)
	d := newDraft(t, n, "webhook-to-api")
	d.Model.Sample = d.upload("", `{"no":"A"}`).Records
	d.preview()
	d.saveFails(422, "url")
	d.Definitions[0].Spec["key"], d.Definitions[1].Spec["url"], d.Definitions[1].Spec["enabled"] = strings.Repeat("k1", 16), "https://api.example", false
	first := *d
	if saved := kittest.JSON(t, d.save()); strings.Contains(saved, "k1k1") {
		t.Errorf("got %.2000s; want it without the key", saved)
	}
	first.saveFails(409, "a package with this name exists")
	first.Model.Name = "other"
	first.saveFails(409, "security/webhook-to-api.key already exists")

	n.Apply(`{kind: variable, name: patience, spec: {value: 7s}}`)
	d.changeChannel(`{"timeout":{"var":"patience"},"max_body":"3MiB","enabled":false}`)
	d.saveFails(409, "has changed since")
	d.open()
	d.has(d.preview(), `"written":1`)
	for _, change := range d.save().Changes {
		if change.Kind == "channel" {
			t.Errorf("saving changed the channel: %s", kittest.JSON(t, change))
		}
	}

	code := d.code()
	code.Files["NOTES.md"], code.Files["src/main.ts"] = api.File{Text: "my notes"}, api.File{Text: code.Files["src/main.ts"].Text + "// my change\n"}
	_, err := n.API.Call(t.Context(), serviceapi.Deploy, wire.WithBody(serviceapi.DeployRequest{Packages: []api.Package{code}}))
	kittest.Check(t, err)
	d.saveFails(409, "has changed since")
	d.has(d.open(), `"edited":["src/main.ts"]`)
	d.has(d.dryRun(), "-// my change")
	d.saveFails(409, "manual changes")
	d.Overwrite = true
	d.save()
	d.has(d.code(), "my notes")
	d.Model.Targets[0].Connection = "shop"
	d.saveFails(422, "expected http")
}

func (d *draft) changeChannel(settings string) {
	d.t.Helper()
	channel, err := d.n.API.Call(d.t.Context(), definitionapi.ShowDefinition, definitionapi.Key{Kind: "channel", Name: d.Model.Name})
	kittest.Check(d.t, err)
	var spec map[string]any
	kittest.Check(d.t, json.Unmarshal(channel.Spec, &spec))
	kittest.Check(d.t, json.Unmarshal([]byte(settings), &spec))
	d.n.Apply(kittest.JSON(d.t, integrationapi.NewDefinition{Kind: "channel", Name: channel.Name, Spec: spec}))
}

func TestEditorChangesTheSource(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	n := editorNode(t)
	d := newDraft(t, n, "webhook-to-queue")
	d.upload("", `{"message":"A"}`)
	d.preview()
	d.Model.Source.Channel = map[string]any{"transport": "topic", "topic": map[string]any{"name": "in"}}
	d.save()
	if status, got := admin(t, n, "integrations/webhook-to-queue/pause", struct{}{}); status >= 300 {
		t.Fatal(got)
	}
	d.Model.OnInvalid = "fail"
	d.save()
	_, err := n.API.Call(t.Context(), topicapi.PublishOp, wire.WithNameAndBody("in", topicapi.Publish{Body: []byte(`{"message":"A"}`)}))
	kittest.Check(t, err)
	d.set(`{"source":{"channel":null,"job":{"interval":"1h","payload":{"message":"B"}}}}`)
	d.has(d.dryRun().Backlog, "1 waiting message")
	d.saveFails(409, "abandon")
	d.Abandon = true
	d.has(d.save().Changes, `"op":"create","kind":"job"`, `"op":"delete","kind":"channel"`)
	d.open()
	d.has(d.analyze(integrationapi.Sample{Fetch: true}, nil), `[{\"message\":\"B\"}]`)
	d.set(`{"source":{"job":null,"channel":{"method":"POST","path":"/in"}}}`)
	d.has(d.save().Changes, `"op":"delete","kind":"job"`)
}
