package tests_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/accessapi"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/node/wire/keyapi"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/revisionapi"
	"signalbox.internal/node/wire/serviceapi"
	"signalbox.internal/odb"
)

const (
	askERP = `import { service } from "@signalbox/sdk";
export const ask = service({ name: "ask", handle: (ctx) => ctx.conn.http("erp").get("/").text + " " + ctx.variable<number>("limit") });`
	boundERP = `- {kind: outgoing, name: erp, spec: {url: {var: erp_url}, allow: [127.0.0.0/8]}}`
)

func variableFile(name, value string) string {
	return fmt.Sprintf("- {kind: variable, name: %s, spec: {value: %s}}\n", name, value)
}

func documentsOf(text string) []projectapi.Document {
	return []projectapi.Document{{Name: "f.yaml", Text: text}}
}

// partnerNamed returns the quoted URL of a server that responds with its name.
func partnerNamed(t *testing.T, name string) string {
	t.Helper()
	return `"` + kittest.Serve(t, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, name) })) + `"`
}

func setVariable(t *testing.T, api *client.Client, name, value string) error {
	t.Helper()
	d, err := api.Call(t.Context(), definitionapi.ShowDefinition, definitionapi.Key{Kind: "variable", Name: name})
	if err != nil {
		t.Fatal(err)
	}
	d.Spec = []byte(`{"value":` + value + `}`)
	_, err = api.UpdateDefinition(t.Context(), d, "")
	return err
}

// wantResult checks that the result of a call, or its error, contains want.
func wantResult(t *testing.T, want string) func(any, error) {
	return func(got any, err error) {
		t.Helper()
		if text := fmt.Sprintf("%s %v", got, err); !strings.Contains(text, want) {
			t.Errorf("got %s, want %s", text, want)
		}
	}
}

func awaitAsk(t *testing.T, want string, nodes ...*nodetest.Node) {
	t.Helper()
	for _, n := range nodes {
		testkit.Succeeds(t, func() error {
			if a, err := n.API.Invoke(t.Context(), "ask", nil, ""); err != nil || string(a.Body) != `"`+want+`"` {
				return fmt.Errorf("%s responds %s, want %s: %w", n.Name, a.Body, want, err)
			}
			return nil
		})
	}
}

func TestVariables(t *testing.T) {
	t.Parallel()
	n, ctx := nodetest.Start(t, nodetest.Options{}), t.Context()
	first, second := partnerNamed(t, "first"), partnerNamed(t, "second")
	plan := func(text string, prune bool) (any, error) {
		p, err := n.API.Call(ctx, projectapi.PlanOp, wire.WithBody(projectapi.PlanRequest{Documents: documentsOf(text), Prune: prune}))
		return p.Changes, err
	}
	wantResult(t, `(outgoing/erp): variable "erp_url" does not exist`)(plan(boundERP, false))
	n.Apply(variableFile("erp_url", first) + boundERP)
	checked, err := n.API.List(ctx, serviceapi.CheckPackages, wire.WithBody(serviceapi.CheckRequest{Packages: []api.Package{api.NewPackage("ask", map[string][]byte{"main.ts": []byte(askERP)})}}))
	wantResult(t, `the variable "limit" does not exist`)(checked, err)
	n.Deploy("ask", askERP)
	kittest.WantInvoke(t, n.API, "ask", "null", `variable "limit" not found`)
	n.Apply(variableFile("limit", "5"))
	awaitAsk(t, "first 5", n)

	service, _ := n.API.Call(ctx, definitionapi.ShowDefinition, definitionapi.Key{Kind: "service", Name: "ask"})
	service.Spec = []byte(`{"max_in_flight":{"var":"limit"},` + string(service.Spec[1:]))
	before, err := n.API.UpdateDefinition(ctx, service, "")
	wantResult(t, `"max_in_flight":5`)(before.Resolved, err)
	n.Deploy("ask", askERP+"\n")
	wantResult(t, "[{service ask /max_in_flight } {service ask  main.ts:2}]")(n.API.List(ctx, definitionapi.ListReferences, definitionapi.Key{Kind: "variable", Name: "limit"}))

	changed := "{update outgoing erp  [{/url " + first + " " + second + "}]"
	wantResult(t, changed)(plan(variableFile("erp_url", second), false))
	wantResult(t, `/url: outgoing/erp: variable "erp_url": must be a string`)(plan(variableFile("erp_url", "1"), false))
	wantResult(t, `/url: outgoing/erp: variable "erp_url" does not exist`)(plan(variableFile("limit", "5"), true))
	wantResult(t, `outgoing/erp: /url: variable "erp_url": must be a string`)(nil, setVariable(t, n.API, "erp_url", "true"))
	wantResult(t, "<nil> <nil>")("<nil>", setVariable(t, n.API, "erp_url", second))
	awaitAsk(t, "second 5", n)
	wantResult(t, "{/url "+first+" "+second+"}")(n.API.Call(ctx, revisionapi.DefinitionHistory, revisionapi.DefinitionHistoryInput{Kind: "outgoing", Name: "erp"}))

	url, _ := n.API.Call(ctx, definitionapi.ShowDefinition, definitionapi.Key{Kind: "variable", Name: "erp_url"})
	wantResult(t, `outgoing "erp" in /url`)(n.API.DeleteDefinition(ctx, url, ""))
	wantResult(t, "partner_url")(n.API.RenameDefinition(ctx, url, definitionapi.RenameDefinition{Name: "partner_url"}))
	export, err := n.API.Export(ctx, "outgoing")
	wantResult(t, "spec:\n  url:\n    var: partner_url\n  allow:")(export, err)
	wantResult(t, "[] <nil>")(plan(string(export), false))

	if _, err := n.API.Call(ctx, revisionapi.Rollback, wire.WithBody(revisionapi.RollbackRequest{Revision: before.Revision})); err != nil {
		t.Fatal(err)
	}
	awaitAsk(t, "first 5", n)
	erp, err := n.API.Call(ctx, definitionapi.ShowDefinition, definitionapi.Key{Kind: "outgoing", Name: "erp"})
	wantResult(t, `{"url":{"var":"erp_url"},`)(erp.Spec, err)
}

// Bindings survive replication, key rotation and a restore. A variable that decides where
// backups go is reserved for administrators.
func TestVariablesReplicatedAndRestored(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	nodes := trio(t, map[string]string{"odb": "replicated", "cluster": "acme", "service_memory": "48MiB"})
	n, ctx := nodes[0], t.Context()
	first, second := partnerNamed(t, "first"), partnerNamed(t, "second")
	testkit.Succeeds(t, func() error { // the members must have announced their features
		_, err := n.API.Call(ctx, projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: documentsOf(variableFile("erp_url", first) + variableFile("limit", "5") + variableFile("root", "vault"))}))
		return err
	})
	n.Apply(strings.Replace(boundERP, "allow", "headers: {X-Api-Key: hidden}, allow", 1))
	n.Apply(scheduleTo(t, map[string]any{"type": "folder", "folder": map[string]any{"root": map[string]string{"var": "root"}}}, leapDays))
	n.Deploy("ask", askERP)
	if _, err := n.API.Call(ctx, keyapi.RotateKeysOp, wire.WithBody(keyapi.RotateKeys{})); err != nil {
		t.Fatal(err)
	}

	if _, err := n.API.Call(ctx, accessapi.CreateAccountOp, wire.WithBody(accessapi.CreateAccount{Name: "dev", Role: odb.Developer, Password: phrase})); err != nil {
		t.Fatal(err)
	}
	token, err := n.API.Call(ctx, accessapi.CreateTokenOp, wire.WithBody(accessapi.CreateToken{Account: "dev", NoExpiry: true}))
	if err != nil {
		t.Fatal(err)
	}
	developer := nodetest.NewClient(t, n.Control, n.CA, token.Secret)
	wantResult(t, "variable/root, which backup/nightly uses, requires the role admin")(nil, setVariable(t, developer, "root", `"/elsewhere"`))
	wantResult(t, "<nil> <nil>")("<nil>", setVariable(t, developer, "erp_url", second))
	awaitAsk(t, "second 5", nodes...)

	restored := restoreScheduled(t, storeBackup(t, n.API), "")
	awaitAsk(t, "second 5", restored)
	wantResult(t, "<nil> <nil>")("<nil>", setVariable(t, restored.API, "erp_url", first))
	awaitAsk(t, "first 5", restored)
}

func TestVariableWithManyUsers(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{})
	files := []string{variableFile("open", "false")}
	for i := range 1000 {
		files = append(files, fmt.Sprintf("- {kind: channel, name: c%d, spec: {method: GET, path: /c%[1]d, service: signalbox.echo, enabled: {var: open}}}\n", i))
	}
	n.Apply(strings.Join(files, "---\n"))
	start := time.Now()
	if err := setVariable(t, n.API, "open", "true"); err != nil {
		t.Fatal(err)
	}
	testkit.Within(t, "changing a variable with 1,000 users", time.Since(start), 3*time.Second)
	if a := n.Do(http.MethodGet, "/c999", ""); a.Status != http.StatusOK {
		t.Errorf("the last user responds %d %s", a.Status, a.Body)
	}
}
