package sqldb

import (
	"slices"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
)

func TestOnlyDeletesMayExceedTheDefinitionLimit(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	set := func(c odb.Change) odb.ChangeSet {
		return odb.ChangeSet{Changes: slices.Repeat([]odb.Change{c}, odb.MaxDefinitions+1)}
	}
	if _, err := check(set(odb.Change{Op: odb.Delete, Kind: "job", Name: "j", Base: 1})); err != nil {
		t.Errorf("deletes: %v", err)
	}
	_, err := check(set(odb.Change{Op: odb.Create, Kind: "job", Name: "j"}))
	if want := "more than 150000 definitions"; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("creates: %.200v, want %q", err, want)
	}
}
