package integration_test

import (
	"strings"
	"testing"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire/integrationapi"
)

func TestEditorMapsOnlyTheKeyOfAMark(t *testing.T) {
	t.Parallel()
	n := editorNode(t, "CREATE TABLE sales (id INTEGER PRIMARY KEY, amount INTEGER NOT NULL, sent INTEGER)", "INSERT INTO sales VALUES (1, 70, 0)")
	d := newDraft(t, n, "export-and-mark")
	d.set(`{"on_invalid":"fail","source":{"query":{"connection":"shop","sql":"SELECT * FROM sales WHERE sent = 0"}}}`)
	d.upload("", `[{"id":1,"amount":70,"sent":0}]`)
	mark := integrationapi.DescribeRequest{Target: new(1)}
	d.has(d.describe(mark).Model.Targets[1], `"connection":"shop"`)
	for _, mode := range []string{"insert", "update"} {
		target := &d.Model.Targets[1]
		target.SQL.Table, target.SQL.Mode, target.SQL.Key, target.Fields = "sales", mode, nil, nil
		got := kittest.JSON(t, d.describe(mark).Model.Targets[1])
		if !strings.Contains(got, `"mode":"update","key":["id"]`) || strings.Count(got, `"from"`) != 1 {
			t.Errorf("starting with %s: got %s; want an update that maps only its key", mode, got)
		}
	}
	d.Model.Targets[1].Fields[2].Value = &model.Value{Constant: "1"}
	preview := d.preview()
	d.has(preview.Data, `[{"id":"1","sent":"1"}]`)
	if len(preview.Problems) > 0 {
		t.Errorf("got the problems %+v", preview.Problems)
	}
	d.Model.Targets[1].Fields[1].Value = &model.Value{From: "amount"}
	d.has(d.preview().Data, `[{"id":"1","sent":"1"}]`)
}
