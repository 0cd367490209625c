package secondfactor_test

import (
	"testing"
	"time"

	"signalbox.internal/node/internal/platform/secondfactor"
)

// The SHA-1 vectors of RFC 6238, appendix B, reduced to six digits.
func TestCode(t *testing.T) {
	t.Parallel()
	for at, want := range map[int64]string{59: "287082", 1111111109: "081804", 1234567890: "005924", 20000000000: "353130"} {
		if got := secondfactor.Code([]byte("12345678901234567890"), time.Unix(at, 0)); got != want {
			t.Errorf("at %d: got %s, want %s", at, got, want)
		}
	}
}

func FuzzParse(f *testing.F) {
	for _, seed := range []string{"", "$argon2id$x", "totp1 $true G 0 0 - $argon2id$x", "totp1 $false G 7 513 AQID $argon2id$x", "totp1 $true G 0 0 ! $argon2id$x", "totp1 $"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, column string) {
		s := secondfactor.Parse(column)
		again := secondfactor.Parse(s.Column())
		if again.Version() != s.Version() || again.Required() != s.Required() || again.RecoveryCodes() != s.RecoveryCodes() {
			t.Errorf("%q is stored as %q, which means something else", column, s.Column())
		}
	})
}
