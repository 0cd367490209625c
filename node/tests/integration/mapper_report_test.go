package integration_test

import (
	"fmt"
	"testing"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/wire/integrationapi"
)

// checkReport fetches a query into a workbook. The values of its text and decimal columns look alike.
func checkReport(t *testing.T, b *builder) {
	t.Helper()
	b.sql(t, `CREATE TABLE report (art varchar(9), rate varchar(9), total decimal(9,0), price decimal(9,2), ratio double precision, due date);
		INSERT INTO report VALUES ('101', '1.10', 101, 1.25, 0.14285714285714285, '2027-03-01')`)
	m := model.Model{
		Name:    "report",
		Source:  model.Source{Job: map[string]any{"interval": "1h"}, Query: &model.Query{Connection: "db", SQL: "SELECT * FROM report ORDER BY art;"}},
		Targets: []model.Target{{Name: "file", Connection: "out", File: &model.Output{Name: "report.xlsx", Format: "xlsx"}}},
	}
	var found integrationapi.Analysis
	b.call(t, "integration-editor/analyze", integrationapi.AnalyzeRequest{Model: m, Sample: integrationapi.Sample{Fetch: true}, Detect: true}, &found)
	const next = `[{"art":"0815","rate":"1.10","total":"1234567890123456789","price":"1.25","ratio":0.14285714285714285,"due":"2027-03-01"}]`
	const want = `[{"art":"0815","rate":"1.10","total":1234567890123456789,"price":1.25,"ratio":0.14285714285714285,"due":"2027-03-01"}]`
	data := b.preview(t, b.describe(t, found.Model), next).Data
	if got := fmt.Sprintf("%s", data.Targets[0].Records); got != want {
		t.Errorf("got %s, %+v; want %s", got, data.Rejected, want)
	}
	checkReportColumns(t, b, m)
}

// checkReportColumns fetches columns whose sample does not show what they can contain.
func checkReportColumns(t *testing.T, b *builder, m model.Model) {
	t.Helper()
	c := map[string]struct{ columns, sample, next, want string }{
		"postgres": {
			"at timestamptz, j jsonb", `NULL, '{"a":1}'`,
			`"at":"2027-07-01T22:30:00Z","j":[1]`, `"at":"2027-07-02 00:30:00","j":"[1]"`,
		},
		"mysql": {
			"t time, b bit(9), raw blob", "'08:30', 1, NULL",
			`"t":"36:00:00","b":{"base64":"AQE="},"raw":{"base64":"AA=="}`, `"t":"36:00:00","b":257,"raw":"AA=="`,
		},
		"sqlite": {"at datetime", "NULL", `"at":"2027-07-01T22:30:00Z"`, `"at":"2027-07-02 00:30:00"`},
	}[b.driver]
	b.sql(t, "CREATE TABLE later (n decimal(9,3), "+c.columns+"); INSERT INTO later VALUES (NULL, "+c.sample+")")
	m.Source.Zone, m.Source.Query.SQL = berlin, "SELECT * FROM later"
	var found, again integrationapi.Analysis
	b.call(t, "integration-editor/analyze", integrationapi.AnalyzeRequest{Model: m, Sample: integrationapi.Sample{Fetch: true}, Detect: true}, &found)
	b.call(t, "integration-editor/analyze", integrationapi.AnalyzeRequest{Model: found.Model, Sample: integrationapi.Sample{Records: found.Records}}, &again)
	again.Model.Source.Decimal = "comma" // applies only to text columns
	data := b.preview(t, b.describe(t, again.Model), `[{"n":"12.345",`+c.next+`}]`).Data
	if got, want := fmt.Sprintf("%s", data.Targets[0].Records), `[{"n":12.345,`+c.want+`}]`; got != want {
		t.Errorf("got %s, %+v; want %s", got, data.Rejected, want)
	}
}
