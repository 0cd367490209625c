package editor

import (
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/pipeline/target/output"
)

// This file has the parts of the gallery for business documents.

func newTotals() []model.Total { return []model.Total{{Name: "total", Op: "sum"}} }

func toFixedWidth(m *model.Model) {
	toFile(model.Output{Name: m.Name + "-{$meta.time|yyyy-MM-dd}-{$meta.run}.txt", Format: "fixed"})(m)
}

func toSubtotals(m *model.Model) {
	m.Steps = []model.Step{{Group: &model.Group{By: []string{}, Totals: newTotals()}}}
	toWorkbook(m)
	m.Targets[0].File.Layout = []model.Line{{Name: "item"}, {Name: "subtotal", Bold: true}}
}

// toEmbeddedFiles writes the documents of HL7 results. Their type is ED, whose fifth component has the data.
func toEmbeddedFiles(m *model.Model) {
	m.Targets = []model.Target{{
		Name: "file", Connection: m.Name + ".outbox", Each: "OBX[].OBX-5[]", AllowEmpty: true,
		When:   &model.Condition{Field: "OBX[].OBX-2", Is: "equal", Value: "ED"},
		File:   &model.Output{Name: "{MSH-10}-{OBX[].$index}-{OBX[].OBX-5[].$index}.pdf", Format: "bytes"},
		Fields: []model.Field{{To: output.Base64Field, Value: &model.Value{From: "OBX[].OBX-5[].5"}}},
	}}
}
