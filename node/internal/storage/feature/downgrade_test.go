package feature

import (
	"slices"
	"strings"
	"testing"

	"signalbox.internal/odb"
	"signalbox.internal/odb/protocol"
)

// TestMain declares a protocol before the features are listed, as a node does.
func TestMain(m *testing.M) {
	protocol.Declare(protocol.Protocol{Type: "tcp", Shared: []string{"rate_limit"}})
	m.Run()
}

type setting struct{ kind, spec string }

func TestNewSettingsAreGatedAndPreventADowngrade(t *testing.T) {
	requireNewerReader(t, 3, afterC2c030d, []setting{
		{"alert", `{"condition":"remembered_keys"}`},
		{"channel", `{"transport":"file","file":{"subfolders":2}}`},
		{"outgoing", `{"type":"tcp","rate_limit":{"requests":1}}`},
	})
	requireNewerReader(t, 2, afterD521bae, []setting{
		{"alert", `{"condition":"certificate_renewal"}`},
		{"certificate", `{"acme":{"hosts":["shop.example.com"]}}`},
		{"channel", `{"transport":"mqtt","readings":{"buffer":"disk"}}`},
		{"monitoring", `{"traces":{"cert":"x"}}`},
		{"monitoring", `{"traces":{"proxy":{"url":"http://proxy.example.com"}}}`},
		{"outgoing", `{"type":"http","keep_slashes":true}`},
		{"outgoing", `{"type":"smtp","smtp":{"confirm_timeout":"10m"}}`},
		{"security", `{"type":"oauth2","grant":"authorization_code"}`},
	})
}

func requireNewerReader(t *testing.T, want int, added []addedFeature, settings []setting) {
	t.Helper()
	for _, test := range settings {
		if got := OldestReader([]odb.Definition{{Kind: test.kind, Spec: []byte(test.spec)}}); got != want {
			t.Errorf("%s: got the oldest reader %d, want %d", test.spec, got, want)
		}
		older := peer{displayName: "node c"}
		for _, name := range supportedFeatures() {
			if !slices.ContainsFunc(added, func(f addedFeature) bool { return strings.HasPrefix(name, f.prefix) }) {
				older.featureHashes = append(older.featureHashes, featureHash(name))
			}
		}
		if err := checkPeers([]peer{older}, featuresUsedBy(change(test.kind, test.spec))); err == nil || !strings.Contains(err.Error(), "not supported by node c") {
			t.Errorf("%s: got %v, want a rejection that names node c", test.spec, err)
		}
	}
}

func TestOlderSettingsAllowADowngrade(t *testing.T) {
	for kind, spec := range map[string]string{
		"certificate": `{"description":"acme"}`,
		"channel":     `{"transport":"mqtt","mqtt":{"topics":["readings/missing"]}}`,
		"outgoing":    `{"type":"http","headers":{"keep_slashes":"1"},"rate_limit":{"requests":1}}`,
	} {
		if OldestReader([]odb.Definition{{Kind: kind, Spec: []byte(spec)}}) != 1 {
			t.Errorf("%s prevents a downgrade", spec)
		}
	}
}

func TestAddedFeaturesExist(t *testing.T) {
	for _, f := range slices.Concat(afterD521bae, afterC2c030d) {
		if !slices.ContainsFunc(supportedFeatures(), func(name string) bool { return strings.HasPrefix(name, f.prefix) }) {
			t.Errorf("no feature starts with %q", f.prefix)
		}
	}
}
