package sdktest

import (
	"encoding/json"
	"testing"

	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/internal/connector/sql"
)

// SQL returns the SQL operations of a node whose connections are SQLite databases. connections has
// the statements that initialize each one, by name. The databases are deleted when the test ends.
func SQL(t testing.TB, connections map[string][]string) Fakes {
	t.Helper()
	specs := connectortest.Specs{}
	for name, init := range connections {
		spec, err := json.Marshal(map[string]any{
			"type": "sql", "driver": "sqlite", "database": name + ".sqlite", "init": append([]string{}, init...),
			"options": map[string]string{"synchronous": "off"},
		})
		if err != nil {
			t.Fatal(err)
		}
		specs[name] = string(spec)
	}
	box := connectortest.New(t, sql.Connector{Files: t.TempDir()})
	box.Put(specs)
	fakes := box.Operations()
	delete(fakes, "outgoing.ping")
	return fakes
}
