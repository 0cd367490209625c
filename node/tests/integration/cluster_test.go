package integration_test

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/integration/generate"
	"signalbox.internal/node/internal/platform/pgp/pgptest"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/node/wire/jobapi"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/promotionapi"
)

const directChannel = "channel: {method: POST, path: /direct}"

// responds waits until each node responds to a request for the integration "direct" with a status.
func (s *site) responds(what string, status int, nodes ...*nodetest.Node) {
	s.t.Helper()
	for _, n := range nodes {
		s.becomes(what, fmt.Sprint(status), func() (any, error) {
			return n.Do(http.MethodPost, "/direct", `{"n":1}`, "Content-Type", "application/json").Status, nil
		})
	}
}

// promotion returns the promotion of the integration "direct", after replacing pairs of text in its model.
func (s *site) promotion(replacements ...string) promotionapi.MergeRequest {
	s.t.Helper()
	replacer := strings.NewReplacer(append(replacements, "NAME", "direct", "TRIGGER", directChannel)...)
	m, err := generate.Parse([]byte(replacer.Replace(s.read("testdata", "managed.yaml"))))
	s.must(err)
	files := map[string][]byte{}
	for path, text := range generate.Generate(m).Files {
		files[path] = []byte(text)
	}
	return promotionapi.MergeRequest{
		Source: projectapi.ProjectSource{ID: "staging"}, Answers: promotionapi.MergeAnswers{Take: []string{"all"}},
		Packages:  []api.Package{api.NewPackage(m.Name, files)},
		Documents: []projectapi.Document{{Name: "direct.yaml", Text: "{kind: channel, name: direct, spec: {method: POST, path: /direct, body: json, service: direct.run}}"}},
	}
}

func TestIntegrationsOnTwoNodes(t *testing.T) {
	t.Parallel()
	testkit.Needs(t, testkit.Integration)
	server := testservers.Postgres(t)
	settings := map[string]string{"odb": fmt.Sprintf("postgres://%s@%s/%s?sslmode=disable", url.UserPassword(server.User, server.Password), server.Address(), server.Database)}
	s := newSiteWith(t, nodetest.Options{Settings: settings})
	other := nodetest.Join(t, "second", s.JoinToken(joinapi.CreateJoinToken{}).Token)
	s.sub("drained job", drainJob)
	s.sub("pause", func(s *site) { pauseEverywhere(s, other) })

	s.must(s.API.Do(t.Context(), integrationapi.PauseIntegration, wire.Name{Name: "direct"}))
	s.must(other.Stop())
	s.must(s.Stop())
	server.Stop()
	s.Node = nodetest.Start(t, nodetest.Options{Dir: s.Dir, Settings: settings})
	got := s.Do(http.MethodPost, "/direct", `{"n":1}`, "Content-Type", "application/json")
	if got.Status != http.StatusServiceUnavailable || !strings.Contains(got.Body, "paused") {
		t.Errorf("after a restart without the ODB, got %d %s; want the pause", got.Status, got.Body)
	}
}

func pauseEverywhere(s *site, other *nodetest.Node) {
	ctx := s.t.Context()
	s.deployManaged("direct", directChannel)
	s.responds("deployed", http.StatusOK, s.Node, other)
	s.must(s.API.Do(ctx, integrationapi.PauseIntegration, wire.Name{Name: s.name}))
	s.responds("paused", http.StatusServiceUnavailable, s.Node, other)

	_, err := s.API.Call(ctx, promotionapi.MergeOp, wire.WithBody(s.promotion("name: copy", "name: promoted")))
	s.must(err)
	opened := kittest.Must(s.API.Call(ctx, integrationapi.OpenIntegration, wire.Name{Name: s.name}))(s.t)
	s.equal("target and state", []any{opened.Model.Targets[0].Name, s.summary().State}, "[promoted paused]")
	s.responds("promoted", http.StatusServiceUnavailable, s.Node, other)

	s.must(s.API.Do(ctx, integrationapi.DeleteIntegration, wire.WithNameAndBody(s.name, integrationapi.DeleteRequest{Force: true}))) // the other node may not have reported the end of a run
	s.deployManaged("direct", directChannel)
	s.responds("recreated", http.StatusOK, s.Node, other)
}

func drainJob(s *site) {
	ctx, proceed := s.t.Context(), make(chan struct{})
	var started atomic.Bool
	partner := s.deployStock("drained", func(string) int {
		started.Store(true)
		select {
		case <-proceed:
		case <-ctx.Done():
		}
		return 0
	}, stockFrom(`job: {at: '2099-01-01 00:00', retries: 0, lost: leave, payload: [`+numbered(300, "{sku: A, qty: %d}", ",")+"]}")...)
	latest := func() jobapi.Run {
		runs, err := s.API.Call(ctx, jobapi.ListRuns, jobapi.ListRunsInput{Job: s.name})
		s.must(err)
		return runs.Items[0]
	}
	s.runJob()
	testkit.Eventually(s.t, "the first request", started.Load)
	first := latest().Node
	_, err := s.API.Call(ctx, nodeapi.SetRotationOp, wire.WithNameAndBody(first, nodeapi.SetRotation{Rotation: "draining"}))
	s.must(err)
	testkit.Eventually(s.t, "the run has moved", func() bool {
		select {
		case proceed <- struct{}{}: // one request at a time, until the node has learned of the drain
		default:
		}
		now := latest().Node
		return now != first && now != ""
	})
	close(proceed)
	s.becomes("the job's run", "done", func() (any, error) { return latest().State, nil })
	s.equal("accepted", partner, numbered(300, "A=%d", " "))
	_, err = s.API.Call(ctx, nodeapi.SetRotationOp, wire.WithNameAndBody(first, nodeapi.SetRotation{Rotation: "online"}))
	s.must(err)
}

func TestPromotionFindsPGPKeys(t *testing.T) {
	t.Parallel()
	s, gpg := newSite(t), pgptest.New(t)
	gpg.Generate("bank")
	s.Apply(fmt.Sprintf("{kind: security, name: bank, spec: {type: pgp, pgp: {public_key: %q}}}", gpg.Public("bank")))
	withKeys := []string{"format: json}", "format: json, pgp: {encrypt: bank, sign: own}}"}
	merged, err := s.API.Call(t.Context(), promotionapi.PlanMerge, wire.WithBody(s.promotion(withKeys...)))
	s.must(err)
	if got := merged.Packages[0].Warnings; len(got) != 1 || !strings.Contains(fmt.Sprint(got), `the PGP key "own" does not exist`) {
		t.Errorf("got the warnings %+v; want one about the missing key", got)
	}
	s.deployManaged("direct", directChannel, withKeys...)
	project, err := s.API.Call(t.Context(), projectapi.ExportProject, projectapi.ExportProjectInput{Definition: []string{"channel/direct"}})
	s.must(err)
	s.equal("the export has the key", strings.Contains(fmt.Sprint(project.Definitions), "{security bank "), true)
}
