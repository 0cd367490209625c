package access

import (
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
)

func TestPasswords(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	hash, err := HashPassword("correct horse")
	if err != nil {
		t.Fatal(err)
	}
	other, err := HashPassword("correct horse")
	if err != nil {
		t.Fatal(err)
	}
	if !strings.HasPrefix(hash, "$argon2id$v=19$m=19456,t=2,p=1$") || hash == other {
		t.Errorf("hashes are %s and %s", hash, other)
	}
	tests := map[string]struct {
		hash, password string
		want           bool
	}{
		"right":       {hash, "correct horse", true},
		"wrong":       {hash, "correct house", false},
		"empty":       {hash, "", false},
		"no hash":     {"", "", false},
		"other kind":  {strings.Replace(hash, "argon2id", "argon2i", 1), "correct horse", false},
		"huge memory": {strings.Replace(hash, "m=19456", "m=4000000", 1), "correct horse", false},
		"cut":         {hash[:len(hash)-30], "correct horse", false},
		"short key":   {hash[:strings.LastIndex(hash, "$")+1] + "AA", "", false},
		"huge":        {hash, strings.Repeat("x", 5000), false},
	}
	for name, tc := range tests {
		if got := checkPassword(tc.hash, tc.password); got != tc.want {
			t.Errorf("%s: %t, want %t", name, got, tc.want)
		}
	}
	for _, bad := range []string{"", "short", strings.Repeat("x", 501)} {
		if _, err := HashPassword(bad); odb.KindOf(err) != odb.Invalid || strings.Contains(err.Error(), "xxx") {
			t.Errorf("HashPassword of %d characters: %v", len(bad), err)
		}
	}
}
