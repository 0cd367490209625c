package app_test

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/app/problem"
	ui "signalbox.internal/frontend/api"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/odb"
)

// The releases that a site can imitate.
const (
	withoutProjects = "e3e864d"
	withoutMerge    = "3e6959c"
	partlyUpgraded  = "partly upgraded"
)

// site is a cluster that is saved in an app.
type site struct {
	*rig
	id, traffic string
	admin       *client.Client
	// hooks run once, before a POST to their path is forwarded. An error replaces the response.
	hooks map[string]func() error
}

func (r *rig) addSite(link, traffic string, admin *client.Client) *site {
	r.t.Helper()
	s := &site{rig: r, id: r.add(link, nil).ID, traffic: traffic, admin: admin, hooks: map[string]func() error{}}
	s.require(admin.CreateAccount(r.t.Context(), client.CreateAccount{Name: "ada", Role: "admin", Password: password}))
	ok[ui.Cluster](r, r.do("POST", "/api/clusters/"+s.id+"/sign-in", ui.SignIn{Account: "ada", Password: password}))
	return s
}

func startSite(t *testing.T) *site {
	t.Helper()
	n := nodetest.Start(t, nodetest.Options{})
	return start(t, "", nil).addSite(n.Link, n.Traffic, n.API)
}

// imitate hides the routes and fields that a release lacks. With an empty release, it only runs the hooks.
func (s *site) imitate(release string) *site {
	s.t.Cleanup(s.app.Intercept(s.id, func(r *http.Request, next http.RoundTripper) (*http.Response, error) {
		path, w := strings.TrimPrefix(r.URL.Path, api.Prefix), httptest.NewRecorder()
		var body []byte
		if r.Method == http.MethodPost && r.Body != nil {
			body, _ = io.ReadAll(r.Body)
			r.Body = io.NopCloser(bytes.NewReader(body))
		}
		switch {
		case release == partlyUpgraded && strings.HasPrefix(path, "/merge"):
			problem.Write(w, problem.Refuse(422, api.CodeInvalid, "finish upgrading the cluster"))
			return w.Result(), nil
		case release == partlyUpgraded, release == "":
		case release == withoutProjects && (path == "/plan" || path == "/apply") && bytes.Contains(body, []byte(`"packages":`)):
			problem.Write(w, &api.Problem{Status: 422, Code: api.CodeInvalid, Errors: odb.Faults{{Pointer: "/packages", Message: "unknown field"}}})
			return w.Result(), nil
		case release == withoutMerge && path == "/project":
			r.URL.Path, r.URL.RawQuery = api.Prefix+"/state", "" // also has no source
		case slices.Contains([]string{"/project", "/merge/plan", "/merge", "/verify", "/revert", "/drift"}, path):
			r.URL.Path += "-unknown"
		}
		if body != nil && s.hooks[path] != nil {
			defer delete(s.hooks, path)
			if err := s.hooks[path](); err != nil {
				return nil, err
			}
		}
		return next.RoundTrip(r)
	}))
	return s
}

func (s *site) require(_ any, err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *site) call(method, path string, body any) reply {
	return s.do(method, "/api/clusters/"+s.id+"/v1"+path, body)
}

func (s *site) define(documents ...string) {
	s.t.Helper()
	s.require(s.admin.Apply(s.t.Context(), api.ApplyRequest{Documents: []api.Document{{Name: "test.yaml", Text: strings.Join(documents, "\n---\n")}}}))
}

// deploy deploys the package billing, whose only service returns an expression.
func (s *site) deploy(result string) {
	s.t.Helper()
	code := `import { service } from "@signalbox/sdk";
export const s = service({ name: "billing.rate", handle: (input: any, ctx) => input?.erp ? ctx.conn.http("erp").get("/") : ` + result + " });\n"
	s.require(s.admin.Deploy(s.t.Context(), api.DeployRequest{Packages: []api.Package{api.NewPackage("billing", map[string][]byte{"billing.ts": []byte(code)})}}))
}

// export reads a project as the pages do, and answers all conflicts with take.
func (s *site) export(keys ...string) api.MergeRequest {
	s.t.Helper()
	p := ok[api.Project](s.rig, s.call("GET", "/project?"+url.Values{"definition": keys}.Encode(), nil))
	in := api.MergeRequest{Source: *p.Source, Answers: api.MergeAnswers{Take: []string{"all"}}}
	for _, d := range p.Definitions {
		in.Documents = append(in.Documents, api.Document{Name: d.Kind + "/" + d.Name, Text: d.Text})
	}
	for _, pkg := range p.Packages {
		source := ok[api.Source](s.rig, s.call("GET", "/services/"+pkg.Services[0]+"/source?hash="+pkg.Hash, nil))
		in.Packages = append(in.Packages, api.Package{Name: pkg.Package, Files: source.Files})
	}
	return in
}

func (s *site) plan(in api.MergeRequest) api.Merge {
	s.t.Helper()
	return ok[api.Merge](s.rig, s.call("POST", "/merge/plan", in))
}

func (s *site) promote(in api.MergeRequest) api.Merge {
	s.t.Helper()
	in.Digest = s.plan(in).Digest
	return ok[api.Merge](s.rig, s.call("POST", "/merge", in))
}

// definition returns the zero value if the definition does not exist.
func (s *site) definition(key string) odb.Definition {
	s.t.Helper()
	for _, d := range ok[api.State](s.rig, s.call("GET", "/state", nil)).Definitions {
		if d.Key() == key {
			return d
		}
	}
	return odb.Definition{}
}

func (s *site) spec(key string) json.RawMessage { return s.definition(key).Spec }

func (s *site) rename(key, name string) {
	s.t.Helper()
	s.require(s.admin.RenameDefinition(s.t.Context(), s.definition(key), api.RenameDefinition{Name: name}))
}

// contains checks that the JSON of a value has all the parts.
func (s *site) contains(value any, parts ...string) {
	s.t.Helper()
	text, _ := json.Marshal(value)
	for _, part := range parts {
		if !strings.Contains(string(text), part) {
			s.t.Errorf("%s is missing from %s", part, text)
		}
	}
}

// serves checks the response of the channel rate to the site's own API key.
func (s *site) serves(want string) {
	s.t.Helper()
	if got := nodetest.Do(s.t, "GET", s.traffic+"/rate", "", "X-API-Key", "key-of-"+s.id); strings.TrimSpace(got.Body) != want {
		s.t.Errorf("GET /rate = %+v, want %s", got, want)
	}
}

// install creates an integration with the site's own key and address.
func (s *site) install(rate string) {
	s.t.Helper()
	s.deploy(rate)
	s.define(`{kind: security, name: partner, spec: {type: apikey, key: key-of-`+s.id+`}}`,
		`{kind: outgoing, name: erp, spec: {url: "`+s.traffic+`/signalbox/ping"}}`,
		`{kind: channel, name: rate, spec: {method: GET, path: /rate, service: billing.rate, security: partner}}`)
}
