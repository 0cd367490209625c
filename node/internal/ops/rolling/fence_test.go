package rolling

import (
	"context"
	"errors"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/node/wire/upgradeapi"
	"signalbox.internal/odb"
)

// stallingStore calls stall before the write with the given number.
type stallingStore struct {
	Store
	write int
	stall func()
}

func (s *stallingStore) SetMark(ctx context.Context, name, value string) error {
	if s.write--; s.write == 0 {
		s.stall()
	}
	return s.Store.SetMark(ctx, name, value)
}

// A coordinator stalls after renewing its lease, before it writes a part or the head.
func TestFormerCoordinatorCannotOverwrite(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	ctx := t.Context()
	for r, advance := range map[stateRecord]func(Store, *heldLease) error{
		restartRecord: func(s Store, l *heldLease) error {
			return (&driver{Restarts: New(Config{Store: s}), heldLease: l}).save(ctx)
		},
		upgradeRecord: func(s Store, l *heldLease) error {
			members := func(context.Context) ([]upgradeapi.UpgradeMember, error) {
				return []upgradeapi.UpgradeMember{{ID: "a"}}, nil
			}
			cfg := UpgradesConfig{Node: "former", Store: upgradeStore{Store: s}, Topology: func(context.Context) nodeapi.Topology { return nodeapi.Topology{} }}
			return (&upgradeDriver{cfg: cfg, members: members}).poll(ctx, l)
		},
	} {
		for write := 1; write <= 2; write++ {
			store, _ := newStore(t)
			state := upgradeapi.ClusterUpgrade{State: upgradeapi.ClusterUpgradePreparing, Members: []upgradeapi.UpgradeStep{{ID: "a", State: upgradeapi.MemberPrepared}}}
			former, err := takeLease(ctx, store, "former")
			if err := errors.Join(err, r.save(ctx, store, state)); err != nil {
				t.Fatal(err)
			}
			err = advance(&stallingStore{store, write, func() {
				released := store.ReleaseLease(ctx, former.lease)
				next, err := takeLease(ctx, store, "successor")
				if err := errors.Join(released, err, r.save(next.fenced(ctx), store, upgradeapi.ClusterUpgrade{Driver: "successor"})); err != nil {
					t.Fatal(err)
				}
			}}, former)
			if odb.KindOf(err) != odb.Conflict {
				t.Errorf("%s, write %d: got %v, want Conflict", r.Name(), write, err)
			}
			if _, err := r.load(ctx, store, &state); err != nil || state.Driver != "successor" {
				t.Errorf("%s, write %d: the state is that of %q, %v", r.Name(), write, state.Driver, err)
			}
		}
	}
}

type upgradeStore struct {
	Store
	odb.Members
}
