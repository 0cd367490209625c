package config

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"aead.dev/minisign"
)

// NoUpgradeKeys is the value of upgrade_keys that disables remote upgrades.
const NoUpgradeKeys = "none"

// ParseUpgradeKeys parses a value of upgrade_keys. It returns no keys for an empty value and for
// [NoUpgradeKeys].
func ParseUpgradeKeys(text string) ([]minisign.PublicKey, error) {
	if text == "" || text == NoUpgradeKeys {
		return nil, nil
	}
	var keys []minisign.PublicKey
	for i, encoded := range strings.Split(text, ",") {
		var key minisign.PublicKey
		if key.UnmarshalText([]byte(strings.TrimSpace(encoded))) != nil { // not quoted: it may be a secret key
			return nil, fmt.Errorf("has an invalid key at position %d; expected %s, or comma-separated minisign public keys (the line of a .pub file that starts with RW)", i+1, NoUpgradeKeys)
		}
		keys = append(keys, key)
	}
	return keys, nil
}

// LoadUpgradeKeys returns the value of upgrade_keys for the node or witness in dir. Unlike [Load],
// it ignores errors in other settings, which may belong to a newer release.
func LoadUpgradeKeys(dir string, env func(string) (string, bool)) (string, error) {
	entries, faults := readFile(filepath.Join(dir, FileName))
	if len(entries) == 0 && len(faults) > 0 {
		return "", errors.Join(faults...)
	}
	l := loader{file: entries, env: env}
	all := settings()
	l.load(all[slices.IndexFunc(all, func(s setting) bool { return s.key == "upgrade_keys" })])
	return l.cfg.UpgradeKeys, errors.Join(l.faults...)
}

func checkUpgradeKeys(text string) error {
	_, err := ParseUpgradeKeys(text)
	return err
}
