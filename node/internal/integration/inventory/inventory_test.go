package inventory

import (
	"context"
	"strings"
	"testing"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/odb"
)

// packageWith is the source of every hash. It has one file of that name.
type packageWith string

func (name packageWith) Source(context.Context, string) (deploy.Source, error) {
	return deploy.Source{Files: map[string][]byte{string(name): []byte("version: 1")}}, nil
}

func TestIsIntegration(t *testing.T) {
	t.Parallel()
	spec := `{"package": "stock", "hash": "` + strings.Repeat("a", 64) + `"}`
	snap, err := odb.NewSnapshot(1, []odb.Definition{{ID: "1", Kind: "service", Name: "stock.run", Spec: []byte(spec)}})
	if err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		service string
		file    packageWith
		want    bool
	}{
		"generated":    {"stock.run", model.File, true},
		"handwritten":  {"stock.run", "index.ts", false},
		"not deployed": {"other", model.File, false},
	} {
		if got, err := new(Cache).IsIntegration(t.Context(), snap, c.file, c.service); got != c.want || err != nil {
			t.Errorf("%s: got %t, %v; want %t", name, got, err, c.want)
		}
	}
}
