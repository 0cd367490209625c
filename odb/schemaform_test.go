package odb

import (
	"slices"
	"strings"
	"testing"
)

// A mistyped show tag would hide its field permanently.
func TestFormTagsAreConsistent(t *testing.T) {
	t.Parallel()
	var walk func(path string, fields, outer []Field)
	walk = func(path string, fields, outer []Field) {
		scope := slices.Concat(fields, outer)
		for _, f := range fields {
			walk(path+"."+f.Name, f.Fields, scope)
			name, values, _ := strings.Cut(f.show, "=")
			name, not := strings.CutSuffix(name, "!")
			if f.show == "" {
				continue
			}
			i := slices.IndexFunc(scope, func(other Field) bool { return other.Name == name })
			if i < 0 && not { // a shared struct in a kind without that field
				continue
			}
			known := func(value string) bool { return i >= 0 && slices.Contains(scope[i].Enum, value) }
			if !not && slices.ContainsFunc(strings.Split(values, ","), func(v string) bool { return !known(v) }) {
				t.Errorf("%s.%s: show:%q names an unknown field or value", path, f.Name, f.show)
			}
		}
	}
	for _, k := range Kinds() {
		walk(k.Name, Fields(k.New()), nil)
	}
}

func TestShowDoesNotAffectValidation(t *testing.T) {
	t.Parallel()
	spec, err := Decode("outgoing", []byte(`{"type":"sql","driver":"sqlite","database":"a.db","allow":["10.0.0.0/8"]}`))
	if err != nil {
		t.Fatal(err)
	}
	if stored, err := Encode(spec); err != nil || !strings.Contains(string(stored), "10.0.0.0/8") {
		t.Errorf("got %s, %v; want the hidden field allow to be stored", stored, err)
	}
}

func TestOAuthFormFollowsTheGrant(t *testing.T) {
	t.Parallel()
	fields := map[string]Field{}
	for _, f := range Fields(&SecuritySpec{}) {
		fields[f.Name] = f
	}
	for name, grant := range map[string]string{"refresh_token": GrantRefreshToken, "consent": GrantAuthorizationCode, "user": GrantPassword} {
		if got, want := fields[name].show, "grant="+grant; got != want {
			t.Errorf("%s is shown with %q, want %q", name, got, want)
		}
	}
	if rank := fields["grant"].rank; rank == nil || *rank != 1 {
		t.Error("the grant lacks rank 1, so required fields precede it")
	}
}
