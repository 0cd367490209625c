package protocols_test

import (
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/admin/client"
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
	s.must(n.API.Deploy(ctx, client.DeployRequest{Packages: []client.Package{client.NewPackage("site", files)}}))
	s.poll("50ms", "service: site.send")
	s.awaitPolls(2)
	s.must(nil, n.API.PauseIntegration(ctx, "site"))
	s.awaitBacklog("test", "its integration is paused")
	s.must(nil, n.API.ResumeIntegration(ctx, "site"))
	s.awaitAll(2) // each restart can cancel a poll
}
