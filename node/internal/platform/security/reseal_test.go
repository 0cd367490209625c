package security

import (
	"encoding/json"
	"strings"
	"testing"

	"signalbox.internal/odb"
)

// Secrets are sealed anew, equal ones alike; what another key cannot open stays.
func TestResealing(t *testing.T) {
	t.Parallel()
	ring := ringAt(t)
	sealer, err := NewSealer(SealerConfig{Keyring: ring})
	if err != nil {
		t.Fatal(err)
	}
	spec, err := odb.Decode("security", json.RawMessage(`{"type":"apikey","key":"planted-here"}`))
	if err == nil {
		err = sealer.Seal("security", "partner", spec, nil)
	}
	if err != nil {
		t.Fatal(err)
	}
	old, err := odb.Encode(spec)
	if err != nil {
		t.Fatal(err)
	}
	if out, err := NewResealing(sealer).Rewrite("security", "partner", old); out != nil || err != nil {
		t.Errorf("what the primary key has sealed became %s, %v", out, err)
	}
	if _, err := ring.Rotate(); err != nil {
		t.Fatal(err)
	}
	r := NewResealing(sealer)
	first, err := r.Rewrite("security", "partner", old)
	if err != nil || !strings.Contains(string(first), "sealed:o1."+ring.Primary()+".") {
		t.Fatalf("it became %s, %v", first, err)
	}
	if again, err := r.Rewrite("security", "partner", old); err != nil || string(again) != string(first) {
		t.Errorf("the same became %s, %v; want %s", again, err, first)
	}
	if out, err := r.Rewrite("security", "moved", old); out != nil || err != nil {
		t.Errorf("what cannot be opened became %s, %v", out, err)
	}
	next, err := odb.Decode("security", first)
	if err != nil {
		t.Fatal(err)
	}
	_ = odb.EachSecret(next, func(pointer string, s *odb.Secret) error {
		if text, err := sealer.Open("security", "partner", pointer, *s); err != nil || text != "planted-here" {
			t.Errorf("it opens to %q, %v", text, err)
		}
		return nil
	})
}
