package security

import (
	"path/filepath"
	"slices"
	"testing"
)

func ringAt(t *testing.T) *Keyring {
	t.Helper()
	k, err := OpenKeyring(filepath.Join(t.TempDir(), "keys", "secrets.keys"))
	if err != nil {
		t.Fatal(err)
	}
	return k
}

// A key goes round before anybody seals with it, and the ring on disk is the one
// in force.
func TestKeyGoesRound(t *testing.T) {
	t.Parallel()
	a, b := ringAt(t), ringAt(t)
	if added, err := b.Adopt(a.Text(), nil); err != nil || len(added) != 1 {
		t.Fatalf("adopted %v, %v", added, err)
	}
	first := a.Primary()
	id, err := a.Draw()
	if err != nil || a.Primary() != first {
		t.Fatalf("a drawn key seals already, or %v", err)
	}
	if added, err := b.Adopt(a.Text(), []string{"none"}); err != nil || added != nil {
		t.Errorf("adopted what nobody wants: %v, %v", added, err)
	}
	if added, err := b.Adopt(a.Text(), []string{id}); err != nil || !slices.Equal(added, []string{id}) {
		t.Errorf("adopted %v, %v", added, err)
	}
	if err := a.Promote(id); err != nil || a.Primary() != id {
		t.Fatalf("the primary is %s, %v", a.Primary(), err)
	}
	sealed, err := a.Seal([]byte("text"), []byte("place"))
	if err != nil {
		t.Fatal(err)
	}
	if text, err := b.Open(sealed, []byte("place")); err != nil || string(text) != "text" {
		t.Errorf("the other opens %q, %v", text, err)
	}
	if again, err := OpenKeyring(a.Path()); err != nil || again.Primary() != id || len(again.IDs()) != 2 {
		t.Errorf("on disk: %v, %v", again, err)
	}
	if b.Promote("none") == nil {
		t.Error("a key that is not there was promoted")
	}
	if _, err := b.Adopt([]byte("key x y"), nil); err == nil {
		t.Error("a broken ring was adopted")
	}
}

// Retired keys open what they sealed, on the disk and on other nodes, too, and nothing is
// derived from them.
func TestRetire(t *testing.T) {
	t.Parallel()
	k := ringAt(t)
	sealed, err := k.Seal([]byte("text"), nil)
	if err != nil {
		t.Fatal(err)
	}
	before := k.Derive("tickets")
	id, err := k.Rotate()
	if err != nil {
		t.Fatal(err)
	}
	if err := k.Retire("none"); err == nil {
		t.Error("keys before one that is not there were retired")
	}
	if err := k.Retire(id); err != nil {
		t.Fatal(err)
	}
	other := ringAt(t)
	if _, err := other.Adopt(k.Text(), nil); err != nil {
		t.Fatal(err)
	}
	again, err := OpenKeyring(k.Path())
	if err != nil {
		t.Fatal(err)
	}
	for name, ring := range map[string]*Keyring{"this": k, "opened again": again, "another node's": other} {
		if text, err := ring.Open(sealed, nil); err != nil || string(text) != "text" {
			t.Errorf("%s opens %q, %v", name, text, err)
		}
		if derived := ring.Derive("tickets"); slices.Contains(derived, before[0]) || len(derived) == 0 {
			t.Errorf("%s derives from a retired key", name)
		}
	}
	if next, err := k.Rotate(); err != nil || len(k.Derive("tickets")) != 2 || k.Primary() != next {
		t.Errorf("after another rotation: %v", err)
	}
}
