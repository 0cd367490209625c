package generate

import (
	"testing"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

const benchmarkModel = `name: a
source: {channel: {transport: file, connection: in}, format: csv}
targets:
  - name: t
    connection: db
    sql: {driver: postgres, table: t, mode: upsert, key: id}
    fields:
      - {to: id, value: id, type: integer}
      - {to: name, value: {op: upper, args: name}}
      - {to: amount, value: amount, type: decimal}
      - {to: day, value: day, type: date}
      - {to: note, value: note}`

func benchmarkDescription(b *testing.B) string {
	m, err := Parse([]byte(benchmarkModel))
	if err != nil {
		b.Fatal(err)
	}
	return Generate(m).Description
}

func BenchmarkLoad(b *testing.B) {
	description := benchmarkDescription(b)
	b.ReportAllocs()
	for b.Loop() {
		if _, err := Load(description, nil); err != nil {
			b.Fatal(err)
		}
	}
}

func BenchmarkMap(b *testing.B) {
	program, err := Load(benchmarkDescription(b), nil)
	if err != nil {
		b.Fatal(err)
	}
	run := &pipeline.Run{Call: pipeline.NewCall(pipeline.Environment{}), Meta: &pipeline.Meta{}}
	record := value.Of("id", "4711", "name", "Bolt", "amount", "12.50", "day", "2027-03-01", "note", "")
	b.ReportAllocs()
	for b.Loop() {
		if _, err := program.Integration.Targets[0].Map(run, record, run.Meta); err != nil {
			b.Fatal(err)
		}
	}
}
