package deploy_test

import (
	"context"
	"testing"

	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/odb"
)

func TestRunsAreReadOnlyForARemoval(t *testing.T) {
	unreadable := deploy.Needed(func(context.Context) (map[string]map[string]int64, error) { return nil, context.DeadlineExceeded })
	for op, want := range map[odb.Op]int{odb.Update: 0, odb.Delete: 1} {
		if got := unreadable.Warnings(t.Context(), []odb.Change{{Op: op, Kind: "service", Name: "a"}}); len(got) != want {
			t.Errorf("%s: got %v, want %d warnings", op, got, want)
		}
	}
}
