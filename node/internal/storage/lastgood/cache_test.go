package lastgood_test

import (
	"context"
	"log/slog"
	"path/filepath"
	"testing"
	"time"

	"signalbox.internal/node/internal/storage/lastgood"
	"signalbox.internal/odb"
)

type noAccess struct{}

func (noAccess) ListAccounts(context.Context) ([]odb.Account, error) { return nil, nil }
func (noAccess) ListTokens(context.Context) ([]odb.Token, error)     { return nil, nil }

// slowAccess responds only to a caller that is still waiting.
type slowAccess struct{ noAccess }

func (slowAccess) ListAccounts(ctx context.Context) ([]odb.Account, error) { return nil, ctx.Err() }

type noCode struct{}

func (noCode) Keep(context.Context, map[string]bool) error { return nil }
func (noCode) PutBack(context.Context, *odb.Snapshot, string) ([]odb.Package, error) {
	return nil, nil
}

func TestImmediateStopSavesTheConfiguration(t *testing.T) {
	t.Parallel()
	keys := ring(t)
	f := file(t, keys, filepath.Join(t.TempDir(), "state"), "field")
	c := lastgood.NewCache(lastgood.CacheConfig{Accounts: slowAccess{}, File: f, Code: noCode{}, Key: keys.Primary, Log: slog.Default()})
	snap, err := new(state(0)).Snapshot()
	if err != nil {
		t.Fatal(err)
	}
	c.InForce(snap)
	stopped, stop := context.WithCancel(t.Context())
	stop()
	if err := c.Run(stopped); err != nil {
		t.Fatal(err)
	}
	if got, err := f.Read(); err != nil || got.Revision != 57 {
		t.Errorf("got %+v, %v, want revision 57", got, err)
	}
}

func TestRevocationIsSavedBeforeItReturns(t *testing.T) {
	t.Parallel()
	keys := ring(t)
	f := file(t, keys, filepath.Join(t.TempDir(), "state"), "field")
	state := lastgood.State{Revision: 3, Access: lastgood.NewAccess(nil, []odb.Token{{ID: "a", Hash: plantedHash}}, time.Now())}
	if err := f.Write(state); err != nil {
		t.Fatal(err)
	}
	c := lastgood.NewCache(lastgood.CacheConfig{Accounts: noAccess{}, File: f, Key: keys.Primary, Log: slog.Default()})
	c.Start(state)
	c.AccessChanged(t.Context())
	if got, err := f.Read(); err != nil || got.Revision != 3 || len(got.Access.ListTokens()) > 0 {
		t.Errorf("got %+v, %v, want revision 3 without the token", got, err)
	}
}
