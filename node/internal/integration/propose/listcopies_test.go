package propose

import (
	"testing"

	"signalbox.internal/node/internal/integration/model"
)

func TestRenameFollowsCopies(t *testing.T) {
	m := model.Model{
		Steps: []model.Step{
			{Name: "open", List: &model.List{From: "lines", Sort: []model.Sort{{Field: "lines[].sku"}}}},
			{Name: "first", List: &model.List{From: "$open[]", Pick: "first"}},
			{Name: "other", List: &model.List{From: "returns[]"}},
			{Group: &model.Group{}},
			{Name: "members", List: &model.List{From: "$rows[]"}},
		},
		Targets: []model.Target{{Fields: []model.Field{{Value: &model.Value{Template: "{$open[].sku} {$first.sku} {$other[].sku} {$members[].$first.sku}"}}}}},
	}
	if err := Rename(&m, "lines[].sku", "lines[].article.id"); err != nil {
		t.Fatal(err)
	}
	got := m.Steps[0].List.Sort[0].Field + " " + m.Targets[0].Fields[0].Value.Template
	if want := "lines[].article.id {$open[].article.id} {$first.article.id} {$other[].sku} {$members[].$first.article.id}"; got != want {
		t.Errorf("got %s; want %s", got, want)
	}
}
