package state

import (
	"context"
	"testing"

	"signalbox.internal/node/service"
)

// lateItem misses once and then has the item, as when another call stores it right after a lookup.
type lateItem struct {
	keeper
	stored bool
}

func (l *lateItem) get(context.Context, string) (found, error) {
	if !l.stored {
		l.stored = true
		return found{}, nil
	}
	return found{Found: true, Value: jsonText("7")}, nil
}

func TestItemStoredAfterMissIsNotComputedAgain(t *testing.T) {
	t.Parallel()
	c := &cache{keeper: &lateItem{}}
	item, token, err := c.begin(t.Context(), &service.Call{}, "k")
	if err != nil || token != 0 || string(item.Value) != "7" || len(c.byKey) != 0 {
		t.Errorf("got %+v, token %d, %d pending, %v; want the stored item", item, token, len(c.byKey), err)
	}
}
