package editor

import (
	"testing"

	"signalbox.internal/node/internal/integration/model"
)

func TestProposedModeHasTheDefaultOfTheYAML(t *testing.T) {
	for mode, want := range map[string]string{"insert": "upsert ", "upsert": "upsert ", "mirror": "mirror "} {
		target := model.Target{SQL: &model.SQL{Mode: mode}, Fields: []model.Field{{To: "sku", Value: &model.Value{From: "sku"}}}}
		proposeKey(&target, [][]string{{"sku"}})
		if got := target.SQL.Mode + " " + target.SQL.OnEmpty; got != want || len(target.SQL.Key) != 1 {
			t.Errorf("%s: got %q and the key %v, want %q", mode, got, target.SQL.Key, want)
		}
	}
}
