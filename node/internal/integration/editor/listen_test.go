package editor

import (
	"encoding/json"
	"testing"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/tcp"
	"signalbox.internal/odb"
)

func TestFreeAddress(t *testing.T) {
	t.Parallel()
	if err := connector.Declare([]connector.Connector{tcp.New(tcp.Config{})}); err != nil {
		t.Fatal(err)
	}
	var channels []odb.Definition
	for name, settings := range map[string]string{"a": `"tcp":{"listen":"10.0.0.5:2575"}`, "b": `"enabled":false,"tcp":{"listen":":2576"}`} {
		spec := `{"transport":"tcp","body":"hl7","service":"s",` + settings + "}"
		channels = append(channels, odb.Definition{ID: name, Kind: "channel", Name: name, Version: 1, Spec: json.RawMessage(spec)})
	}
	snap, err := odb.NewSnapshot(1, channels)
	if err != nil {
		t.Fatal(err)
	}
	if got := FreeAddress(snap); got != "127.0.0.1:2577" {
		t.Errorf("got %s, want port 2577", got)
	}
}
