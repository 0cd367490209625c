package config_test

import (
	"os"
	"path/filepath"
	"testing"

	"signalbox.internal/node/config"
)

func TestUpgradeKeys(t *testing.T) {
	const key = "RWQf6LRCGA9i53mlYecO4IzT51TGPpvWucNSCh1CBM0QTaLn73Y7GFO3"
	const invalid = -1
	for text, want := range map[string]int{"": 0, "none": 0, key: 1, key + ", " + key: 2, key + ",": invalid, key + ",none": invalid, key[1:]: invalid} {
		cfg, _, err := config.Load(t.TempDir(), func(name string) (string, bool) { return text, name == "SIGNALBOX_UPGRADE_KEYS" }, nil)
		got := invalid
		if keys, parseErr := config.ParseUpgradeKeys(cfg.UpgradeKeys); err == nil && parseErr == nil {
			got = len(keys)
		}
		if got != want {
			t.Errorf("upgrade_keys = %q: got %d keys (%v), want %d", text, got, err, want)
		}
	}
}

func TestUpgradeKeysAmongSettingsOfANewerRelease(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, config.FileName), []byte("future = 1\nnetwork = \"laser\"\nupgrade_keys = \"none\"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if got, err := config.LoadUpgradeKeys(dir, nil); got != config.NoUpgradeKeys || err != nil {
		t.Errorf("got %q, %v; want none", got, err)
	}
}
