package editor

import (
	"errors"
	"net/http"
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/integration/propose"
)

// tableAPI starts an API that returns the row with a key. It requires an API key.
func tableAPI(m *model.Model) {
	fromWebhook(m)
	channel := m.Source.Channel
	delete(channel, "async")
	channel["method"], channel["path"] = http.MethodGet, "/"+strings.ReplaceAll(m.Name, ".", "/")+"/{id}"
	m.Steps = []model.Step{{Name: "row", Lookup: &model.Lookup{Table: &model.LookupTable{Match: map[string]model.Value{}}, OnMissing: "empty"}}}
	m.Targets = []model.Target{
		{
			Name: "missing", When: &model.Condition{Field: "$row", Is: "empty"}, Reply: &model.Reply{Status: http.StatusNotFound},
			Fields: []model.Field{{To: "json.error", Value: &model.Value{Constant: "not found"}}},
		},
		{Name: "found", Reply: &model.Reply{}},
	}
}

func toReply(m *model.Model) {
	m.Targets = append(m.Targets, model.Target{Name: "reply", Reply: &model.Reply{}})
}

// needsNoBody reports whether the model replies to a GET request whose parameters are all that it reads.
func needsNoBody(m model.Model) bool {
	return m.Replies() && m.Source.Channel["method"] == http.MethodGet && len(m.Source.Fields) == 0
}

// replyFields returns the fields of a reply's example, followed by the headers that it has. Without one, it is open.
func replyFields(t *model.Target) (fields []model.Field, open bool, err error) {
	example := strings.TrimSpace(t.Example)
	if example == "" {
		return nil, true, nil
	}
	fields, delimiter, err := propose.Example(example)
	if err == nil && delimiter != "" {
		return nil, false, errors.New(`the example is neither JSON nor XML; enter a body such as {"id": ""}`)
	}
	body := "json"
	if example[0] == '<' {
		body = "xml"
	}
	for i, f := range fields {
		fields[i].To = strings.Replace(body+"."+f.To, body+".[]", body+"[]", 1)
		for j := range f.Groups {
			f.Groups[j]++
		}
	}
	isHeader := func(f model.Field) bool { return strings.HasPrefix(f.To, "headers.") }
	return append(fields, slices.DeleteFunc(slices.Clone(t.Fields), func(f model.Field) bool { return !isHeader(f) })...), false, err
}

// proposeReplyFields returns the fields for a reply without an example: those of the row if the integration only looks
// one up, and otherwise those of the record. A reply that reports an error gets none of the data.
func proposeReplyFields(m model.Model, t *model.Target, source []model.SourceField) []model.Field {
	if status := t.Reply.StatusOrDefault(); status >= http.StatusMultipleChoices || status == http.StatusNoContent {
		return nil
	}
	if !m.Targets[0].IsReply() || len(m.Steps) == 0 || m.Steps[len(m.Steps)-1].Lookup == nil {
		return propose.FromSource(source, "", true)
	}
	prefix := "$" + m.Steps[len(m.Steps)-1].Name + "."
	var row []model.SourceField
	for _, f := range source {
		if path, ok := strings.CutPrefix(f.Path, prefix); ok {
			f.Path = path
			row = append(row, f)
		}
	}
	fields := propose.FromSource(row, "", true)
	for _, f := range fields {
		f.Value.From = prefix + f.Value.From
	}
	return fields
}

// matchPathParameter proposes to find the row whose key is the only path parameter of an integration with replies.
func matchPathParameter(m model.Model, table *model.LookupTable, keys [][]string) {
	path, _ := m.Source.Channel["path"].(string)
	parameters := pathParameter.FindAllStringSubmatch(path, -1)
	if !m.Replies() || len(table.Match) > 0 || len(parameters) != 1 {
		return
	}
	if i := slices.IndexFunc(keys, func(key []string) bool { return len(key) == 1 }); i >= 0 {
		table.Match[keys[i][0]] = model.Value{From: "$meta.params." + parameters[0][1]}
	}
}
