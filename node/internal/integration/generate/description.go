package generate

import (
	"encoding/json"
	"fmt"
	"strings"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/pipeline"
)

// description is the content of [Result.Description]. It adds what the JSON of a model omits.
type description struct {
	Model model.Model `json:"model"`
	// An empty channel or job differs from none.
	Channel map[string]any `json:"channel"`
	Job     map[string]any `json:"job"`

	AllParents  bool         `json:"all_parents,omitempty"`
	QueryRows   bool         `json:"query_rows,omitempty"`
	Probe       bool         `json:"probe,omitempty"`
	PastedQuery *model.Query `json:"pasted_query,omitempty"`
	// ProbesFile is the [model.LookupFile.Probe] of the last step.
	ProbesFile bool `json:"probes_file,omitempty"`

	// HasErrors means that the model had errors before its parts were compiled. Only some optional parts depend on that.
	HasErrors bool `json:"has_errors,omitempty"`
}

func describe(m model.Model, hasErrors bool) (string, error) {
	s := m.Source
	m.Sample, m.Source.Channel, m.Source.Job = "", nil, nil
	text, err := json.Marshal(description{
		Model: m, Channel: s.Channel, Job: s.Job, QueryRows: s.QueryRows, Probe: s.Probe, PastedQuery: s.PastedQuery, HasErrors: hasErrors,
		ProbesFile: lastLookupFile(m).Probe, AllParents: s.AllParents,
	})
	return string(text), err
}

// Load is the [pipeline.Loader] for a [Result.Description]. Each call returns a new program.
func Load(text string, evaluate pipeline.Evaluator) (pipeline.Program, error) {
	var d description
	decoder := json.NewDecoder(strings.NewReader(text))
	decoder.UseNumber()
	if err := decoder.Decode(&d); err != nil {
		return pipeline.Program{}, fmt.Errorf("read the description of an integration: %w", err)
	}
	s := &d.Model.Source
	s.Channel, s.Job, s.QueryRows, s.Probe, s.PastedQuery = d.Channel, d.Job, d.QueryRows, d.Probe, d.PastedQuery
	lastLookupFile(d.Model).Probe, s.AllParents = d.ProbesFile, d.AllParents
	g := newGenerator(d.Model)
	g.evaluate = evaluate
	if d.HasErrors {
		g.errors++
	}
	return g.compile(), nil
}
