package admin_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/revisionapi"
	"signalbox.internal/odb"
)

const retainedKey = `{"ref":"sealed:existing"}`

func jsonText(text string) string { return fmt.Sprintf("%q", text) }

func documentOf(kind, name, spec string) []projectapi.Document {
	return []projectapi.Document{{Name: "a.json", Text: fmt.Sprintf(`{"kind":%q,"name":%q,"spec":%s}`, kind, name, spec)}}
}

// wantMismatch submits a changed spec by every route.
func wantMismatch(t *testing.T, c *client.Client, kind, name, spec string) {
	t.Helper()
	ctx, docs := t.Context(), documentOf(kind, name, spec)
	def := must2(c.Call(ctx, definitionapi.ShowDefinition, definitionapi.Key{Kind: kind, Name: name}))(t)
	def.Spec = json.RawMessage(spec)
	errs := map[string]error{}
	_, errs["update"] = c.UpdateDefinition(ctx, def, "")
	_, errs["plan"] = c.Call(ctx, projectapi.PlanOp, wire.WithBody(projectapi.PlanRequest{Documents: docs}))
	_, errs["apply"] = c.Call(ctx, projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: docs}))
	_, errs["plan a project"] = c.Call(ctx, projectapi.PlanOp, wire.WithBody(projectapi.PlanRequest{Documents: docs, Packages: []api.Package{}}))
	_, errs["apply a project"] = c.Call(ctx, projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: docs, Packages: []api.Package{}}))
	for route, err := range errs {
		if err == nil {
			t.Fatalf("%s %s/%s: the wrong key was accepted", route, kind, name)
		}
		if p := problemOf(t, err, http.StatusUnprocessableEntity); len(p.Errors) != 1 || !strings.Contains(p.Errors[0].Message, "does not match") {
			t.Errorf("%s %s/%s: got %+v, want a mismatch", route, kind, name, p.Errors)
		}
	}
}

func TestWrongKeyIsRejected(t *testing.T) {
	t.Parallel()
	c := newRig(t).as(t, odb.Admin)
	old, next := testkit.Issue(t, nil, testkit.Wanted{Hosts: []string{"a.example"}}), testkit.Issue(t, nil, testkit.Wanted{Hosts: []string{"a.example"}})
	for name, pair := range map[string]struct{ kind, spec string }{
		"server":    {"certificate", `{"certificate":%s,"key":%s}`},
		"client":    {"outgoing", `{"url":"https://127.0.0.1:1","tls":{"cert":%s,"key":%s}}`},
		"webhook":   {"notifier", `{"type":"webhook","url":"https://127.0.0.1:1","tls":{"cert":%s,"key":%s}}`},
		"assertion": {"security", `{"type":"oauth2","token_url":"https://127.0.0.1:1","client_id":"a","client_auth":"assertion","assertion":{"certificate":%s,"key":%s}}`},
	} {
		spec := func(cert, key string) string { return fmt.Sprintf(pair.spec, jsonText(cert), key) }
		create(t, c, pair.kind, name, spec(old.Cert, jsonText(old.PKCS)))
		wantMismatch(t, c, pair.kind, name, spec(next.Cert, retainedKey))
		wantMismatch(t, c, pair.kind, name, spec(old.Cert, jsonText(next.PKCS)))
		// The previous certificate, stored with its key, must not hide the mismatch.
		must2(c.Call(t.Context(), projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: documentOf(pair.kind, name, spec(next.Cert, jsonText(next.PKCS+next.Cert)))})))(t)
		wantMismatch(t, c, pair.kind, name, spec(old.Cert, retainedKey))
	}

	create(t, c, "variable", "pem", `{"value":`+jsonText(old.Cert)+`}`)
	create(t, c, "certificate", "bound", `{"certificate":{"var":"pem"},"key":`+jsonText(old.PKCS)+`}`)
	wantMismatch(t, c, "variable", "pem", `{"value":`+jsonText(next.Cert)+`}`)
}

func wantKeyWarning(t *testing.T, what string, warnings []string) {
	t.Helper()
	if !slices.ContainsFunc(warnings, func(w string) bool { return strings.Contains(w, "does not match the private key") }) {
		t.Errorf("%s has the warnings %q, want a mismatch", what, warnings)
	}
}

// Earlier releases stored mismatches.
func TestStoredMismatchBlocksNothing(t *testing.T) {
	t.Parallel()
	r, ctx := newRig(t), t.Context()
	c := r.as(t, odb.Admin)
	old, next := testkit.Issue(t, nil, testkit.Wanted{Hosts: []string{"a.example"}}), testkit.Issue(t, nil, testkit.Wanted{Hosts: []string{"a.example"}})
	spec := &odb.CertificateSpec{Enabled: true, Certificate: next.Cert, Key: odb.ClearSecret(old.PKCS)}
	must(t, r.sealer.Seal("certificate", "shop", spec, nil))
	change := odb.Change{Op: odb.Create, Kind: "certificate", Name: "shop", Spec: must2(odb.Encode(spec))(t)}
	broken := must2(r.store.Apply(ctx, odb.ChangeSet{Actor: odb.Actor{Name: "earlier", Source: "api"}, Changes: []odb.Change{change}}))(t)
	apply := func(name, spec string) revisionapi.Applied {
		t.Helper()
		return must2(c.Call(ctx, projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: documentOf("certificate", name, spec)})))(t)
	}

	create(t, c, "variable", "unrelated", `{"value":1}`)
	wantKeyWarning(t, "a new description", apply("shop", `{"description":"new","certificate":`+jsonText(next.Cert)+`,"key":`+retainedKey+`}`).Warnings)
	renamed := must2(c.RenameDefinition(ctx, must2(c.Call(ctx, definitionapi.ShowDefinition, definitionapi.Key{Kind: "certificate", Name: "shop"}))(t), definitionapi.RenameDefinition{Name: "store"}))(t)
	wantKeyWarning(t, "a rename", renamed.Warnings)
	if got := apply("store", `{"certificate":`+jsonText(next.Cert)+`,"key":`+jsonText(next.PKCS)+`}`).Warnings; len(got) > 0 {
		t.Errorf("the repair has the warnings %q", got)
	}
	wantKeyWarning(t, "the plan of a rollback", must2(c.Call(ctx, revisionapi.Rollback, wire.WithBody(revisionapi.RollbackRequest{Revision: broken.Revision, DryRun: true})))(t).Warnings)
	wantKeyWarning(t, "a rollback", must2(c.Call(ctx, revisionapi.Rollback, wire.WithBody(revisionapi.RollbackRequest{Revision: broken.Revision})))(t).Warnings)
}

func TestWrongKeyInFileIsAWarning(t *testing.T) {
	t.Parallel()
	c, file := newRig(t).as(t, odb.Developer), filepath.Join(t.TempDir(), "old.key")
	old, next := testkit.Issue(t, nil, testkit.Wanted{Subject: "old"}), testkit.Issue(t, nil, testkit.Wanted{Subject: "next"})
	must(t, os.WriteFile(file, []byte(old.PKCS), 0o600))
	docs := documentOf("certificate", "shop", `{"certificate":`+jsonText(next.Cert)+`,"key":{"ref":`+jsonText("file:"+file)+`}}`)
	plan := must2(c.Call(t.Context(), projectapi.PlanOp, wire.WithBody(projectapi.PlanRequest{Documents: docs})))(t)
	wantKeyWarning(t, "the plan", plan.Warnings)
	cause := plan.FieldWarnings[0].Cause
	want := []revisionapi.FieldWarning{{Kind: "certificate", Name: "shop", Pointer: "/key", Message: plan.Warnings[0], Cause: cause}}
	if !slices.Equal(plan.FieldWarnings, want) || !cause.Is("key_pair_mismatch_on_node") {
		t.Errorf("got %+v with %+v, want %+v with its cause", plan.FieldWarnings, cause, want)
	}
}
