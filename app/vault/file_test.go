package vault

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
)

// A vault file that was changed, or whose key is gone, is set aside and told of.
func TestBrokenVaultFile(t *testing.T) {
	t.Parallel()
	tests := map[string]func(t *testing.T, path string){
		"changed": func(t *testing.T, path string) {
			text, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			text = []byte(strings.Replace(string(text), `"text": "`, `"text": "AAAA`, 1))
			if err := os.WriteFile(path, text, 0o600); err != nil {
				t.Fatal(err)
			}
		},
		"key gone": func(t *testing.T, path string) {
			if err := os.Remove(path + keySuffix); err != nil {
				t.Fatal(err)
			}
		},
		"other key": func(t *testing.T, path string) {
			if err := os.WriteFile(path+keySuffix, make([]byte, 32), 0o600); err != nil {
				t.Fatal(err)
			}
		},
		"short key": func(t *testing.T, path string) {
			if err := os.WriteFile(path+keySuffix, nil, 0o600); err != nil {
				t.Fatal(err)
			}
		},
		"costly key": func(t *testing.T, path string) {
			text := `{"version":1,"argon2id":{"salt":"AAAAAAAAAAAAAAAAAAAAAA==","time":9,"mib":99999,"threads":1},"xchacha20poly1305":{"nonce":"","text":""}}`
			if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		},
	}
	for name, harm := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			path := filepath.Join(t.TempDir(), fileName)
			f, err := newFile(path, "")
			if err != nil {
				t.Fatal(err)
			}
			if err := f.put("a", "secret"); err != nil {
				t.Fatal(err)
			}
			if f, notice, err := openFile(path, time.Now()); err != nil || notice != "" || f.secrets["a"] != "secret" {
				t.Fatalf("openFile() = %v, %q, %v", f, notice, err)
			}
			harm(t, path)
			f, notice, err := openFile(path, time.Now())
			if err != nil || f != nil || !strings.Contains(notice, ".broken-") {
				t.Errorf("openFile() = %v, %q, %v", f, notice, err)
			}
			if _, err := os.Stat(path); !errors.Is(err, fs.ErrNotExist) {
				t.Errorf("the broken file is still there: %v", err)
			}
		})
	}
}

// A keyring that asks for its password holds nobody up for long.
func TestSilentKeyring(t *testing.T) {
	t.Parallel()
	testkit.Bubble(t, func(t *testing.T) {
		ring := &silentRing{make(chan struct{})}
		timed := &timedRing{ring: ring, within: RingTime}
		if err := timed.probe(); !errors.Is(err, errRingSilent) {
			t.Errorf("probe() = %v", err)
		}
		close(ring.until)
	})
}

type silentRing struct{ until chan struct{} }

func (s *silentRing) Get(string) (string, error) { <-s.until; return "", ErrNoSecret }

func (s *silentRing) Set(string, string) error { <-s.until; return nil }

func (s *silentRing) Delete(string) error { <-s.until; return nil }
