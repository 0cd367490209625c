package fingerprint

import (
	"testing"

	"signalbox.internal/node/internal/integration/model"
)

func TestDigestFollowsListStep(t *testing.T) {
	digestOf := func(pick string, field model.SourceField) string {
		return Targets(model.Model{
			Source:  model.Source{Fields: []model.SourceField{field}},
			Steps:   []model.Step{{Changed: &model.Changed{}}, {Name: "line", List: &model.List{From: "lines[]", Pick: pick}}},
			Targets: []model.Target{{Fields: []model.Field{{To: "due", Value: &model.Value{From: "$line.due"}}}}},
		})[0].Digest
	}
	due := model.SourceField{Path: "lines[].due"}
	before := digestOf("first", due)
	if digestOf("last", due) == before {
		t.Error("another pick has the same digest")
	}
	if digestOf("first", model.SourceField{Path: due.Path, Read: "dd/MM/yyyy"}) == before {
		t.Error("another notation of the copied field has the same digest")
	}
	if digestOf("first", model.SourceField{Path: "sent", Read: "dd/MM/yyyy"}) != before {
		t.Error("a field that is not used changes the digest")
	}
}
