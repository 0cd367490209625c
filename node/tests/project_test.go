package tests_test

import (
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/ops/recovery"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/accessapi"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/revisionapi"
	"signalbox.internal/node/wire/serviceapi"
	"signalbox.internal/odb"
)

// replying returns a package whose services all return the same text.
func replying(name, text string, services ...string) api.Package {
	code := "import { service } from \"@signalbox/sdk\";\nconst text = " + text + ";\n"
	for i, s := range services {
		code += fmt.Sprintf("export const s%d = service({ name: %q, handle: () => text });\n", i, s)
	}
	return api.NewPackage(name, map[string][]byte{"main.ts": []byte(code)})
}

func projectOf(yaml string, packages ...api.Package) projectapi.ApplyRequest {
	in := projectapi.ApplyRequest{Documents: []projectapi.Document{}, Packages: append([]api.Package{}, packages...)}
	if yaml != "" {
		in.Documents = append(in.Documents, projectapi.Document{Name: "project.yaml", Text: yaml})
	}
	return in
}

func planOf(in projectapi.ApplyRequest) projectapi.PlanRequest {
	return projectapi.PlanRequest{Documents: in.Documents, Packages: in.Packages, Prune: in.Prune, FromFolder: in.FromFolder}
}

// applyProject applies a project after checking that its plan lists the same changes.
func applyProject(t *testing.T, api *client.Client, in projectapi.ApplyRequest, want string) revisionapi.Applied {
	t.Helper()
	plan, err := api.Call(t.Context(), projectapi.PlanOp, wire.WithBody(planOf(in)))
	if err != nil {
		t.Fatal(err)
	}
	in.Revision = plan.Revision
	applied, err := api.Call(t.Context(), projectapi.Apply, wire.WithBody(in))
	if err != nil {
		t.Fatal(err)
	}
	for what, changes := range map[string][]revisionapi.Change{"plan": plan.Changes, "apply": applied.Changes} {
		var got []string
		for _, c := range changes {
			got = append(got, fmt.Sprintf("%s %s/%s", c.Op, c.Kind, c.Name))
		}
		if slices.Sort(got); strings.Join(got, ", ") != want {
			t.Fatalf("%s: got %q, want %q", what, got, want)
		}
	}
	if wantRevision := plan.Revision + int64(min(1, len(want))); applied.Revision != wantRevision {
		t.Fatalf("got revision %d, want %d", applied.Revision, wantRevision)
	}
	return applied
}

func channelTo(service string) string {
	return "kind: channel\nname: shop\nspec: {method: GET, path: /shop, service: " + service + "}\n"
}

func TestProjectIsOneRevision(t *testing.T) {
	t.Parallel()
	n, ctx := nodetest.Start(t, nodetest.Options{}), t.Context()
	first := applyProject(t, n.API, projectOf(channelTo("a")+"---\nkind: service\nname: a\nspec: {timeout: 7s}", replying("shop", "1", "a", "b")),
		"create channel/shop, create service/a, create service/b")

	plan, err := n.API.Call(ctx, projectapi.PlanOp, wire.WithBody(planOf(projectOf("", replying("shop", "2", "a", "b")))))
	if err != nil || len(plan.Packages) != 1 || len(plan.Packages[0].Files) != 1 || !strings.Contains(plan.Packages[0].Files[0].Diff, "\n-const text = 1;\n+const text = 2;\n") {
		t.Fatalf("got %+v, %v; want a source diff", plan, err)
	}
	applyProject(t, n.API, projectOf("", replying("shop", "2", "a", "b")), "update service/a, update service/b")
	if def, err := n.API.Call(ctx, definitionapi.ShowDefinition, definitionapi.Key{Kind: "service", Name: "a"}); err != nil || !strings.Contains(string(def.Spec), "7s") {
		t.Errorf("a service without a document lost its settings: %s, %v", def.Spec, err)
	}
	applyProject(t, n.API, projectOf(channelTo("a"), replying("shop", "2", "a", "b")), "")

	// Neither a deployment nor an apply could make these changes alone.
	applyProject(t, n.API, projectOf(channelTo("c"), replying("shop", "3", "c"), replying("other", "4", "b")),
		"create service/c, delete service/a, update channel/shop, update service/b")
	kittest.WantInvoke(t, n.API, "b", "null", "4")
	renamed := projectOf("", replying("store", "5", "c"))
	renamed.Prune = true
	applyProject(t, n.API, renamed, "delete service/b, update service/c")

	if _, err := n.API.Call(ctx, revisionapi.Rollback, wire.WithBody(revisionapi.RollbackRequest{Revision: first.Revision})); err != nil {
		t.Fatal(err)
	}
	if got := n.Do(http.MethodGet, "/shop", ""); strings.TrimSpace(got.Body) != "1" {
		t.Errorf("after a rollback: got %+v, want 1", got)
	}
}

func TestRejectedProjectChangesNothing(t *testing.T) {
	t.Parallel()
	n, ctx := nodetest.Start(t, nodetest.Options{}), t.Context()
	before := applyProject(t, n.API, projectOf(channelTo("a"), replying("shop", "1", "a")), "create channel/shop, create service/a").Revision
	next, cache := replying("shop", "2", "a"), "kind: cache\nname: c\n"
	alias := replying("alias", "2", "x")
	alias.Files["signalbox.yaml"] = api.File{Text: "name: shop"}
	for name, c := range map[string]struct {
		in   projectapi.ApplyRequest
		want string
	}{
		"syntax error":       {projectOf(cache, next, replying("broken", "(", "x")), "main.ts:2"},
		"invalid definition": {projectOf("kind: cache\nname: c\nspec: {colour: red}", next), "colour"},
		"dangling reference": {projectOf(channelTo("missing"), next), `service "missing" does not exist`},
		"service in use":     {projectOf(cache, replying("shop", "2", "b")), `channel/shop: refers to service "a", which would be deleted`},
		"route taken":        {projectOf(strings.Replace(channelTo("a"), "name: shop", "name: twin", 1), next), "channel/twin: conflicts with channel/shop"},
		"missing secret":     {projectOf("kind: security\nname: s\nspec: {type: apikey, key: {ref: 'sealed:existing'}}", next), "(security/s): this cluster has no secret for the field key"},
		"other hash":         {projectOf("kind: service\nname: a\nspec: {package: shop, hash: "+strings.Repeat("ab", 32)+"}", next), "does not match the package shop"},
		"settings, no code":  {projectOf("kind: service\nname: gone\nspec: {timeout: 1s}", next), "none of the packages defines this service"},
		"foreign service":    {projectOf(cache, replying("other", "2", "a")), "belongs to package shop"},
		"built-in service":   {projectOf(cache, replying("other", "2", "signalbox.echo")), "signalbox.echo"},
		"service twice":      {projectOf(cache, replying("shop", "1", "a"), replying("other", "2", "a")), "both package shop and package other"},
		"package twice":      {projectOf(cache, next, alias), "duplicate package"},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := n.API.Call(ctx, projectapi.PlanOp, wire.WithBody(planOf(c.in)))
			kittest.WantProblem(t, err, http.StatusUnprocessableEntity, c.want)
			_, err = n.API.Call(ctx, projectapi.Apply, wire.WithBody(c.in))
			kittest.WantProblem(t, err, http.StatusUnprocessableEntity, c.want)
		})
	}
	stale := projectOf(cache, next)
	stale.Revision = before - 1
	_, err := n.API.Call(ctx, projectapi.Apply, wire.WithBody(stale))
	kittest.WantProblem(t, err, http.StatusConflict, "plan again")
	versions, err := n.API.List(ctx, serviceapi.ListVersions, wire.Name{Name: "a"})
	if got := n.Health().Revision; err != nil || got != before || len(versions) != 1 {
		t.Errorf("got revision %d and %d versions, %v; want revision %d and one version", got, len(versions), err, before)
	}
}

func TestOnlyOneApplyOfAPlanSucceeds(t *testing.T) {
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{})
	base := applyProject(t, n.API, projectOf(channelTo("a"), replying("shop", "0", "a")), "create channel/shop, create service/a").Revision
	errs := make([]error, 4)
	var wg sync.WaitGroup
	for i := range errs {
		wg.Go(func() {
			in := projectOf(fmt.Sprintf("kind: cache\nname: c%d", i+1), replying("shop", fmt.Sprint(i+1), "a"))
			in.Revision = base
			_, errs[i] = n.API.Call(t.Context(), projectapi.Apply, wire.WithBody(in))
		})
	}
	wg.Wait()
	winner := slices.Index(errs, nil)
	for i, err := range errs {
		if i != winner {
			kittest.WantProblem(t, err, http.StatusConflict, "")
		}
	}
	kittest.WantInvoke(t, n.API, "a", "null", fmt.Sprint(winner+1))
	if caches, err := n.API.Export(t.Context(), "cache"); err != nil || string(caches) != fmt.Sprintf("kind: cache\nname: c%d\nspec: {}\n", winner+1) {
		t.Errorf("got %s, %v; want only the cache of request %d", caches, err, winner+1)
	}
}

func TestProjectRoles(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	n, ctx := startWithPython(t, "calc", divider(2)), t.Context()
	_, err := n.API.Call(ctx, accessapi.CreateAccountOp, wire.WithBody(accessapi.CreateAccount{Name: "dev", Role: odb.Developer}))
	token, tokenErr := n.API.Call(ctx, accessapi.CreateTokenOp, wire.WithBody(accessapi.CreateToken{Account: "dev", TTLSeconds: 3600}))
	if err = errors.Join(err, tokenErr); err != nil {
		t.Fatal(err)
	}
	dev := nodetest.NewClient(t, n.Control, n.CA, token.Secret)
	applyProject(t, dev, projectOf(channelTo("a"), replying("shop", "1", "a"), pythonPackage("calc", divider(2))), "create channel/shop, create service/a")
	backup := "kind: outgoing\nname: vault\nspec: {type: folder}\n---\nkind: backup\nname: nightly\nspec: {connection: vault, cron: '0 3 * * *', passphrase: " + phrase + "}"
	for want, in := range map[string]projectapi.ApplyRequest{
		"Python": projectOf("", replying("shop", "2", "a"), pythonPackage("calc", divider(3))),
		"backup": projectOf(backup, replying("shop", "2", "a")),
	} {
		_, err := dev.Call(ctx, projectapi.PlanOp, wire.WithBody(planOf(in)))
		kittest.WantProblem(t, err, http.StatusForbidden, want)
		_, err = dev.Call(ctx, projectapi.Apply, wire.WithBody(in))
		kittest.WantProblem(t, err, http.StatusForbidden, want)
	}
	kittest.WantInvoke(t, n.API, "a", "null", "1")

	applyProject(t, n.API, projectOf(backup, pythonPackage("calc", divider(4))), "create backup/nightly, create outgoing/vault, update service/divide")
	exported, err := dev.Call(ctx, projectapi.ExportProject, projectapi.ExportProjectInput{})
	if err != nil || len(exported.Packages) != 2 || slices.ContainsFunc(exported.Definitions, func(d projectapi.ProjectDefinition) bool { return d.Kind == "backup" }) {
		t.Errorf("got %+v, %v; want two packages and no backup schedule", exported, err)
	}
}

func TestProjectNeedsEveryNode(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	first := nodetest.Start(t, nodetest.Options{Settings: map[string]string{"python": testkit.Python(t), "odb": "replicated", "network": "bench"}})
	plain := nodetest.Join(t, "plain", first.JoinToken(joinapi.CreateJoinToken{}).Token, map[string]string{"network": "bench"})
	kittest.AwaitMembers(t, first, plain)
	testkit.Succeeds(t, func() error {
		_, err := plain.API.Call(t.Context(), projectapi.Apply, wire.WithBody(projectOf(channelTo("a"), replying("shop", "1", "a"))))
		return err
	})
	testkit.Eventually(t, "the other node runs the project", func() bool { return first.Health().Revision == plain.Health().Revision })
	kittest.WantInvoke(t, first.API, "a", "null", "1")

	before := first.Health().Revision
	in := projectOf(channelTo("divide"), replying("shop", "2", "a"), pythonPackage("calc", divider(2)))
	_, err := first.API.Call(t.Context(), projectapi.Apply, wire.WithBody(in))
	kittest.WantProblem(t, err, http.StatusConflict, "node plain has Python disabled")
	if got := first.Health().Revision; got != before {
		t.Errorf("got revision %d, want %d", got, before)
	}
	in.Force = true
	applyProject(t, first.API, in, "create service/divide, update channel/shop, update service/a")
}

func TestProjectAfterRestore(t *testing.T) {
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{Settings: map[string]string{"cluster": "acme"}})
	const key = "---\nkind: security\nname: s\nspec: {type: apikey, key: %s}"
	code := replying("shop", "1", "a")
	applyProject(t, n.API, projectOf(channelTo("a")+fmt.Sprintf(key, partnerKey), code), "create channel/shop, create security/s, create service/a")
	file, _ := backUp(t, n)
	dir := filepath.Join(testkit.DataDir(t), "restored")
	values := map[string]string{"traffic": "127.0.0.1:0", "control": "127.0.0.1:0", "gossip": "127.0.0.1:0", "announce": "false"}
	if _, err := recovery.Restore(t.Context(), recovery.RestoreConfig{File: file, Passphrase: phrase, Dir: dir, Values: values}); err != nil {
		t.Fatal(err)
	}
	restored := nodetest.Start(t, nodetest.Options{Dir: dir})
	applyProject(t, restored.API, projectOf(channelTo("a")+fmt.Sprintf(key, "{ref: 'sealed:existing'}"), code), "")
	kittest.WantInvoke(t, restored.API, "a", "null", "1")
}
