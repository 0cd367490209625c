package demo_test

import (
	"context"
	"errors"
	"slices"
	"testing"

	"signalbox.internal/node/internal/ops/demo"
	"signalbox.internal/odb"
)

// Code that is deployed before its connections exist causes warnings.
func TestConnectionsAreCreatedBeforeTheCode(t *testing.T) {
	empty, err := odb.NewSnapshot(1, nil)
	if err != nil {
		t.Fatal(err)
	}
	var created []string
	errDeploying := errors.New("deploying")
	d, err := demo.Open(t.Context(), demo.Config{
		AnyPort: true, Snapshot: func() *odb.Snapshot { return empty }, Audit: func(odb.AuditEntry) {},
		Seal:    func(_, _ string, _, _ odb.Spec) error { return nil },
		Changed: func(context.Context, int64) error { return nil },
		Deploy:  func(context.Context, odb.Actor, string, []demo.Package) error { return errDeploying },
		Apply: func(_ context.Context, set odb.ChangeSet) (odb.Revision, error) {
			for _, change := range set.Changes {
				created = append(created, change.Name)
			}
			return odb.Revision{}, nil
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	defer d.Close()
	err, want := d.Install(t.Context()), []string{"demo.db", "demo.generator", "demo.inbox", "demo.partner"}
	if slices.Sort(created); !errors.Is(err, errDeploying) || !slices.Equal(created, want) {
		t.Errorf("created %q before %v; want %q before the deployment", created, err, want)
	}
}
