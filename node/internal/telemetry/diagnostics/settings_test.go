package diagnostics_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"signalbox.internal/node/config"
	"signalbox.internal/node/internal/peering/peer/peertest"
	"signalbox.internal/node/internal/telemetry/diagnostics"
	"signalbox.internal/node/wire/supportapi"
	"signalbox.internal/odb"
)

// loadSettings sets one setting in each source. The ODB's URL has a password.
func loadSettings(t *testing.T, name string) []config.Origin {
	t.Helper()
	dir := t.TempDir()
	file := "log_level = \"warn\"\nodb = \"postgres://ann:hush@db/x\"\n"
	if err := os.WriteFile(filepath.Join(dir, config.FileName), []byte(file), 0o600); err != nil {
		t.Fatal(err)
	}
	env := func(key string) (string, bool) { return "debug", key == "SIGNALBOX_LOG_LEVEL" }
	cfg, _, err := config.Load(dir, env, map[string]string{"name": name})
	if err != nil {
		t.Fatal(err)
	}
	return cfg.Origins()
}

func TestSettings(t *testing.T) {
	t.Parallel()
	var all []*diagnostics.Nodes
	nodes := peertest.New(t, "one", "two", "off")
	for _, n := range nodes[:3] {
		d := &diagnostics.Nodes{Nodes: n.Nodes, Local: &diagnostics.Process{Settings: loadSettings(t, n.Name)}}
		d.Handle(n.Mux)
		all = append(all, d)
	}
	nodes[2].Off.Store(true)
	for _, node := range []string{"one", "two"} {
		settings, err := all[0].Settings(t.Context(), node)
		if err != nil {
			t.Fatal(err)
		}
		byKey := map[string]supportapi.NodeSetting{}
		for _, s := range settings {
			byKey[s.Key] = s
		}
		for _, want := range []supportapi.NodeSetting{
			{Key: "name", Value: node, Source: "flag", Location: "--node"},
			{Key: "log_level", Value: "debug", Source: "environment", Location: "SIGNALBOX_LOG_LEVEL"},
			{Key: "log_format", Value: "text", Source: "default"},
		} {
			got := byKey[want.Key]
			got.Help = ""
			if got != want {
				t.Errorf("%s: got %+v, want %+v", node, got, want)
			}
		}
		if got := byKey["odb"]; got.Source != "file" || !strings.Contains(got.Value, "@db/x") || strings.Contains(got.Value, "hush") {
			t.Errorf("%s: got %+v, want the file's URL without its password", node, got)
		}
	}
	for node, want := range map[string]string{"unknown": "not found", "off": "does not respond"} {
		_, err := all[0].Settings(t.Context(), node)
		if err == nil || !strings.Contains(err.Error(), want) || (odb.KindOf(err) == odb.NotFound) != (node == "unknown") {
			t.Errorf("%s: got %v, want %q", node, err, want)
		}
	}
}
