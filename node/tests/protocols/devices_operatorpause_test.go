package protocols_test

import (
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/node/wire/serviceapi"
)

func TestPausedIntegrationBuffersItsReadings(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	ctx := t.Context()
	n, _ := startNode(t)
	s := newBufferedSite(t, n.API)
	s.uplink.Start()
	s.disableBreaker()
	files := map[string][]byte{"main.ts": []byte(siteServices), "integration.yaml": []byte("version: 1")}
	s.must(n.API.Call(ctx, serviceapi.Deploy, wire.WithBody(serviceapi.DeployRequest{Packages: []api.Package{api.NewPackage("site", files)}})))
	s.poll("50ms", "service: site.send")
	s.awaitPolls(2)
	s.must(nil, n.API.Do(ctx, integrationapi.PauseIntegration, wire.Name{Name: "site"}))
	s.awaitBacklog("test", "its integration is paused")
	s.must(nil, n.API.Do(ctx, integrationapi.ResumeIntegration, wire.Name{Name: "site"}))
	s.awaitAll(2) // each restart can cancel a poll
}
