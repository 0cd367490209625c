package config

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestRetiredSettingWarns(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		file, env string
		flags     map[string]string
		want      string
	}{
		"absent":      {file: "# encrypt_requests = true"},
		"file":        {file: "encrypt_requests = false", want: "node.toml:1: encrypt_requests is ignored"},
		"environment": {env: "false", want: "SIGNALBOX_ENCRYPT_REQUESTS: encrypt_requests is ignored"},
		"setup":       {flags: map[string]string{"encrypt_requests": "false"}, want: "encrypt_requests is ignored"},
	} {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, FileName), []byte(tc.file), 0o600); err != nil {
			t.Fatal(err)
		}
		env := func(key string) (string, bool) { return tc.env, key == "SIGNALBOX_ENCRYPT_REQUESTS" }
		cfg, _, err := Load(dir, env, tc.flags)
		if err != nil || !strings.Contains(cfg.Warning, tc.want) || (cfg.Warning == "") != (tc.want == "") {
			t.Errorf("%s: the warning is %q, %v; want %q", name, cfg.Warning, err, tc.want)
		}
	}
}
