package tests_test

import (
	"fmt"
	"net/http"
	"path/filepath"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/internal/ops/bootstrap"
	"signalbox.internal/node/internal/ops/joining"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/keyapi"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/statusapi"
)

// boxes are three nodes that keep their ODB themselves, as processes.
type boxes struct {
	t       *testing.T
	up      func(i int) *nodetest.Process // runs one that was killed, at the same addresses
	running []*nodetest.Process
	admin   string // token of the first administrator, good on all of them
}

func threeBoxes(t *testing.T) *boxes {
	t.Helper()
	binary, dir := kittest.Binary(t), t.TempDir()
	var control, gossip [3]string
	for i := range 3 {
		control[i], gossip[i] = testkit.Address(t), testkit.Address(t)
	}
	box := func(i int) string { return filepath.Join(dir, fmt.Sprintf("box%d", i)) }
	values := func(i int) map[string]string {
		return map[string]string{
			"name": fmt.Sprintf("box%d", i), "traffic": "127.0.0.1:0", "control": control[i], "gossip": gossip[i], "announce": "false", "network": "bench", "odb": "replicated",
		}
	}
	b := &boxes{t: t, up: func(i int) *nodetest.Process { return nodetest.Up(t, binary, box(i), "--control", control[i]) }}
	if err := bootstrap.Init(t.Context(), bootstrap.Config{Dir: box(0), Values: values(0)}); err != nil {
		t.Fatal(err)
	}
	b.running = []*nodetest.Process{b.up(0)}
	b.admin = b.running[0].Token
	token, err := b.running[0].API.Call(t.Context(), joinapi.CreateJoinTokenOp, wire.WithBody(joinapi.CreateJoinToken{Uses: 2}))
	if err != nil {
		t.Fatal(err)
	}
	for i := 1; i < 3; i++ {
		if _, err := joining.Join(t.Context(), joining.Config{Dir: box(i), Values: values(i), Token: token.Token}); err != nil {
			t.Fatal(err)
		}
		b.running = append(b.running, b.up(i))
	}
	return b
}

// ask returns a client of a box that trusts what the cluster trusts now.
func (b *boxes) ask(i int) *client.Client {
	p := b.running[i]
	return nodetest.NewClient(b.t, p.Control, p.CA, b.admin)
}

// driver is the box that carries a replacement on.
func (*boxes) driver(now keyapi.KeyReplacement) (i int) {
	if _, err := fmt.Sscanf(now.Driver, "box%d", &i); err != nil {
		return 0
	}
	return i
}

// Nodes that keep their ODB themselves replace their keys though the one that drives it is
// killed again and again.
func TestReplaceKeysKilled(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	b := threeBoxes(t)
	partner := projectapi.Document{Name: "f", Text: withPartner}
	if _, err := b.ask(0).Call(t.Context(), projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: []projectapi.Document{partner}})); err != nil {
		t.Fatal(err)
	}
	var now keyapi.KeyReplacement
	nodetest.Eventually(t, func() (err error) { // all hear each other
		now, err = b.ask(0).Call(t.Context(), keyapi.ReplaceKeysOp, wire.WithBody(keyapi.ReplaceKeys{KeepTokens: true}))
		return err
	})
	kills := 2
	if testkit.In(testkit.Chaos) {
		kills = 20
	}
	begun, steps, rng := now.ID, map[string]int{}, testkit.Rand(t)
	for ; !now.Over(); kills-- {
		driver := b.driver(now)
		pause(t.Context(), 100*time.Millisecond)
		if kills > 0 {
			pause(t.Context(), time.Duration(rng.Int64N(int64(3*time.Second)))) // the kill meets any step
			steps[now.Step]++
			b.running[driver].Kill()
			b.running[driver] = b.up(driver)
		}
		nodetest.Eventually(t, func() (err error) {
			now, err = b.ask(driver).Call(t.Context(), keyapi.GetKeyReplacement, wire.None{})
			return err
		})
	}
	t.Logf("done after %s; killed at %v", now.Ended.Sub(now.Begun), steps)
	if now.ID != begun {
		t.Errorf("another one was begun: %+v", now)
	}
	b.areWhole(now.Key)
}

// areWhole checks that all boxes hear each other and serve, with secrets that key has sealed.
func (b *boxes) areWhole(key string) {
	b.t.Helper()
	for i, p := range b.running {
		nodetest.Eventually(b.t, func() error {
			s, err := b.ask(i).Call(b.t.Context(), statusapi.GetStatus, wire.None{})
			if err == nil && (s.Nodes.Up != 3 || !s.Level) {
				err = fmt.Errorf("box%d: %+v", i, s)
			}
			return err
		})
		if a := nodetest.Do(b.t, http.MethodGet, p.Traffic+"/c", "", "X-API-Key", "secret-of-the-partner"); a.Status != http.StatusOK {
			b.t.Errorf("box%d answers %d %s", i, a.Status, a.Body)
		}
	}
	secrets, err := b.ask(0).Call(b.t.Context(), keyapi.ListSecrets, wire.None{})
	if err != nil || len(secrets.Secrets) != 1 || secrets.Secrets[0].Key != key {
		b.t.Errorf("the secrets are %+v, %v; the new key is %s", secrets, err, key)
	}
}
