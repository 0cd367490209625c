package config

import (
	"fmt"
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

func checkUpgradeKeys(text string) error {
	_, err := ParseUpgradeKeys(text)
	return err
}
