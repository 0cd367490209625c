package integration_test

import (
	"fmt"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire/integrationapi"
)

func TestPreciseTimesAreStored(t *testing.T) {
	t.Parallel()
	b := newBuilder(t, "postgres")
	const file = `[{"id":"a","at":"2027-03-01T23:59:59.9999999Z"},{"id":"b","at":"2027-03-01T10:00:00.012Z"}]`
	const sample = `[{"id":"a","at":"2027-03-01T10:00:00Z"}]`
	for name, c := range map[string]struct{ columns, failure, rows string }{
		"new_table":   {"", "", "a|2027-03-01 23:59:59.999999+00\nb|2027-03-01 10:00:00.012+00"},
		"seconds":     {"id text PRIMARY KEY, at timestamptz(0)", "", "a|2027-03-01 23:59:59+00\nb|2027-03-01 10:00:00+00"},
		"precise_key": {"id text, at timestamptz PRIMARY KEY", "", "a|2027-03-01 23:59:59.999999+00\nb|2027-03-01 10:00:00.012+00"},
		"coarse_key":  {"id text, at timestamptz(0) PRIMARY KEY", "option round to 0", ""},
	} {
		t.Run(name, func(t *testing.T) {
			if c.columns != "" {
				b.sql(t, "CREATE TABLE "+name+" ("+c.columns+")")
			}
			m := b.proposed(t, name, sample, func(target *model.Target) { target.SQL.Create = c.columns == "" })
			b.save(t, m, "")
			b.expect(t, m, file, c.failure, c.rows)

			b.sql(t, "CREATE TABLE "+name+"_text (id text PRIMARY KEY, at text)")
			other := b.describe(t, m)
			other.Targets[0].SQL = &model.SQL{Table: name + "_text", Mode: "insert"}
			if round := b.describe(t, other).Targets[0].Fields[1].Round; round != nil {
				t.Errorf("a column of text retains round: %d", *round)
			}

			m.Targets[0].Fields[1].Round = nil
			if again := b.describe(t, m).Targets[0].Fields[1].Round; again != nil {
				t.Errorf("the editor sets round to %d after the user has cleared it", *again)
			}
		})
	}
}

func TestModbusReadingsAreStored(t *testing.T) {
	t.Parallel()
	b := newBuilder(t, "postgres")
	device := testservers.Modbus(t)
	kittest.Define(t, b.Node, "outgoing", "plc", map[string]any{"type": "modbus", "host": "127.0.0.1", "port": device.Port, "allow": []string{"127.0.0.1"}})
	for name, rounds := range map[string]bool{"proposed": true, "released": false} {
		m := b.newModel(t, name, model.Source{})
		m.Targets[0].SQL.Create = true
		m.Source.Channel = map[string]any{
			"transport": "modbus", "connection": "plc", "modbus": map[string]any{"every": "100ms", "registers": map[string]any{"level": "input:7"}},
		}
		var analysis integrationapi.Analysis
		b.call(t, "integration-editor/analyze", integrationapi.AnalyzeRequest{Model: m, Sample: integrationapi.Sample{Fetch: true}, Detect: true}, &analysis)
		m = b.describe(t, analysis.Model)
		for i := range m.Targets[0].Fields {
			if !rounds { // as an earlier release proposed it
				m.Targets[0].Fields[i].Round = nil
			}
		}
		b.save(t, m, "")
		testkit.Succeeds(t, func() error {
			var activity integrationapi.Activity
			b.call(t, "integrations/"+name+"/runs", nil, &activity)
			if b.sql(t, "SELECT to_regclass('"+name+"')") == "" || b.sql(t, "SELECT count(DISTINCT time) > 2 FROM "+name+" WHERE level = 7") != "t" {
				return fmt.Errorf("%s has fewer than three readings: %+v", name, activity)
			}
			return nil
		})
	}
}
