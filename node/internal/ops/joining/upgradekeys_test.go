package joining_test

import (
	"path/filepath"
	"testing"

	"signalbox.internal/node/config"
	"signalbox.internal/node/internal/ops/joining"
	"signalbox.internal/node/internal/platform/binstore/binstoretest"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire/joinapi"
)

func TestJoinInheritsUpgradeKeys(t *testing.T) {
	t.Parallel()
	key := binstoretest.NewSigner(t).PublicKey
	first := nodetest.Start(t, nodetest.Options{Settings: map[string]string{"network": "bench", "upgrade_keys": key}})
	expect := func(dir, want string) {
		t.Helper()
		if got, err := config.LoadUpgradeKeys(dir, nil); got != want || err != nil {
			t.Errorf("%s has the keys %q (%v), want %q", filepath.Base(dir), got, err, want)
		}
	}
	token := first.JoinToken(joinapi.CreateJoinToken{Uses: 2}).Token
	for name, c := range map[string]struct{ own, want string }{"default": {"", key}, "disabled": {"none", "none"}} {
		dir := filepath.Join(t.TempDir(), name)
		if _, err := joining.Join(t.Context(), joining.Config{Dir: dir, Token: token, Values: map[string]string{"name": name, "upgrade_keys": c.own}}); err != nil {
			t.Fatal(err)
		}
		expect(dir, c.want)
	}

	for name, want := range map[string]string{"discovered": "", "accepting": key} {
		j := startJoin(t, name, joining.Config{AcceptUpgradeKeys: want != "", Addresses: []string{first.ControlAddress()}, CA: first.Fingerprint()})
		request, code := j.waits(t, first)
		if err := first.API.Do(t.Context(), joinapi.DecideJoinOp, joinapi.DecideJoinInput{ID: request.ID, Body: joinapi.DecideJoin{Approve: true, Code: code}}); err != nil {
			t.Fatal(err)
		}
		if err := <-j.done; err != nil {
			t.Fatal(err)
		}
		expect(j.dir, want)
	}
}
