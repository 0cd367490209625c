package tests_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"runtime/debug"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/ops/backup"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/revisionapi"
)

func TestMain(m *testing.M) {
	backup.UseWeakKeysForTests()
	debug.SetGCPercent(400) // the nodes in this process allocate much and retain little
	kittest.Main(m)
}

// The node is killed at random moments of its applies. Each apply writes two
// definitions in one change set; afterwards both or neither are there, every
// acknowledged one is there, and the history has no holes.
func TestKillInTheMiddleOfApplies(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	kills := 6
	if testkit.In(testkit.Chaos) {
		kills = 100
	}
	killInApplies(t, filepath.Join(testkit.DataDir(t), "node"), kills)
}

// killInApplies starts the node in dir and kills it during a stream of applies, kills times.
// Each round ends only when its kill has made an apply fail.
func killInApplies(t *testing.T, dir string, kills int) {
	t.Helper()
	binary, rng := kittest.Binary(t), testkit.Rand(t)
	acknowledged := map[int]bool{}
	next := 0
	for round := range kills {
		p := nodetest.Up(t, binary, dir)
		var took time.Duration
		for range 2 + rng.IntN(10) {
			begun := time.Now()
			if !applyPair(t, p.API, next) {
				t.Fatalf("apply %d failed before kill %d:\n%s", next, round+1, p.Stderr())
			}
			acknowledged[next], took = true, time.Since(begun)
			next++
		}
		killed := make(chan struct{})
		timer := time.AfterFunc(time.Duration(rng.Float64()*float64(took)), func() { // at any phase of the next apply
			defer close(killed)
			p.Kill()
		})
		for ; applyPair(t, p.API, next); next++ {
			acknowledged[next] = true
		}
		if timer.Stop() {
			t.Fatalf("apply %d failed before kill %d:\n%s", next, round+1, p.Stderr())
		}
		<-killed
		next++ // the outcome of the interrupted apply is unknown
	}
	t.Logf("%d kills, %d of %d applies acknowledged", kills, len(acknowledged), next)
	checkPairs(t, nodetest.Up(t, binary, dir).API, acknowledged, next)
}

// applyPair makes an outgoing and a channel in one change set; false when the
// node went away. The channel cannot be there without what it refers to.
func applyPair(t *testing.T, admin *client.Client, i int) bool {
	t.Helper()
	yaml := fmt.Sprintf(`kind: security
name: key%04d
spec: {type: apikey, key: secret-key-%04d}
---
kind: channel
name: ch%04d
spec: {method: GET, path: /ch/%04d, service: signalbox.echo, security: [key%04d]}
`, i, i, i, i, i)
	_, err := admin.Call(t.Context(), projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: []projectapi.Document{{Name: "pair.yaml", Text: yaml}}}))
	if p, ok := errors.AsType[*api.Problem](err); ok {
		t.Fatalf("apply %d: %v", i, p)
	}
	return err == nil
}

func checkPairs(t *testing.T, api *client.Client, acknowledged map[int]bool, applies int) {
	t.Helper()
	ctx := context.Background()
	have := map[string]bool{}
	for _, kind := range []string{"security", "channel"} {
		defs, err := api.AllDefinitions(ctx, definitionapi.ListDefinitionsInput{Kind: kind})
		if err != nil {
			t.Fatal(err)
		}
		for _, d := range defs {
			have[d.Key()] = true
		}
	}
	for i := range applies {
		key, ch := have[fmt.Sprintf("security/key%04d", i)], have[fmt.Sprintf("channel/ch%04d", i)]
		if key != ch {
			t.Errorf("apply %d is half there: security %v, channel %v", i, key, ch)
		}
		if acknowledged[i] && !ch {
			t.Errorf("apply %d was acknowledged and is lost", i)
		}
	}
	want := int64(0)
	for q := (revisionapi.HistoryInput{Limit: 500}); ; {
		l, err := api.Call(ctx, revisionapi.History, q)
		if err != nil {
			t.Fatal(err)
		}
		for _, r := range l.Items {
			if want != 0 && r.Revision != want {
				t.Fatalf("after revision %d comes %d", want+1, r.Revision)
			}
			want = r.Revision - 1
			q.Before = &r.Revision
		}
		if len(l.Items) == 0 {
			break
		}
	}
	if want != 0 {
		t.Errorf("the history begins at revision %d", want+1)
	}
}

// A request to the admin API never gets through the traffic port.
func TestTrafficPortHasNoAdmin(t *testing.T) {
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{})
	for _, path := range []string{"/api/v1/status", "/api/v1/openapi.json", "/metrics", "//api/v1/status", "/x/../api/v1/status"} {
		a := n.Do(http.MethodGet, path, "", "Authorization", "Bearer "+n.Token)
		if a.Status/100 == 2 || strings.Contains(a.Body, "revision") {
			t.Errorf("%s on the traffic port: %d %s", path, a.Status, a.Body)
		}
	}
}
