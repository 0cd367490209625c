package released_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/node/wire/pauseapi"
	"signalbox.internal/node/wire/stateapi"
)

// TestPausedCluster opens a cluster that a release has restored paused, and that cluster's backup. An operator
// has resumed four items, and then paused the integration stock.
func TestPausedCluster(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	for _, release := range releasesWith(t, "paused.tar.gz") {
		t.Run(release+"/data directory", func(t *testing.T) {
			testkit.NoRerun(t)
			t.Parallel()
			n := startAtReleaseDate(t, release, nodetest.Options{Dir: unpack(t, release, "paused.tar.gz")})
			checkDefinitions(t, n, release)
			checkPause(t, n, "channel/keep.hook", "channel/stock", "outgoing/keep.db", "outgoing/keep.stock")
			checkWebhook(t, n)
			checkResume(t, n)
		})
		t.Run(release+"/backup", func(t *testing.T) {
			testkit.NoRerun(t)
			t.Parallel()
			n := startRestored(t, release, "paused.sbx")
			checkPause(t, n)
			checkResume(t, n)
		})
	}
}

// checkPause expects a paused cluster with exactly these resumed items, in sorted order.
func checkPause(t *testing.T, n *nodetest.Node, wantResumed ...string) {
	t.Helper()
	awaitRedis(t, n)
	pause, err := n.API.Call(t.Context(), pauseapi.GetPause, wire.None{})
	if err != nil || !pause.Paused || !strings.Contains(pause.Reason, "restored from the backup") {
		t.Fatalf("the pause is %+v, %v", pause, err)
	}
	var resumed []string
	for _, item := range pause.Items {
		if !item.Paused {
			resumed = append(resumed, item.Kind+"/"+item.Name)
		}
	}
	slices.Sort(resumed)
	if !slices.Equal(resumed, wantResumed) {
		t.Errorf("the resumed items are %q, want %q", resumed, wantResumed)
	}
}

// checkResume expects a backlog to wait until the pause ends. The operator's own pause outlasts that.
func checkResume(t *testing.T, n *nodetest.Node) {
	t.Helper()
	enable(t, n, "channel", "keep.waiting")
	testkit.Succeeds(t, func() error {
		consumers, err := n.API.Call(t.Context(), channelapi.ListConsumers, wire.None{})
		isHeld := func(c channelapi.ChannelSummary) bool { return c.Channel == "keep.waiting" && c.State == "paused" }
		if err == nil && !slices.ContainsFunc(consumers.Channels, isHeld) {
			return fmt.Errorf("the channels are %+v, want keep.waiting to be paused", consumers.Channels)
		}
		return err
	})
	if got, err := n.API.Call(t.Context(), stateapi.ShowKeyValue, stateapi.Key{Key: "queue:keep.waiting"}); err == nil {
		t.Errorf("the paused cluster has delivered %s", got.Value)
	}
	_, err := n.API.Call(t.Context(), pauseapi.ResumeClusterOp, wire.WithBody(pauseapi.ResumeCluster{All: true}))
	must(t, err)
	awaitKey(t, n, "queue:keep.waiting", "[1,2,3]")
	if got := stockStatus(t, n).State; got != "paused" {
		t.Errorf("the integration is %s, want paused", got)
	}
	resumeRuns(t, n)
	checkWorkflows(t, n)
}
