package connector

import (
	"strings"
	"testing"
)

func TestMessagesAreShort(t *testing.T) {
	t.Parallel()
	got := Redactor{}.Clean("a\nb\t c\xff" + strings.Repeat("é", 1000))
	if !strings.HasPrefix(got, "a b c�é") || len(got) > maxMessage+len("…") || !strings.HasSuffix(got, "é…") {
		t.Errorf("Clean = %d bytes %q", len(got), got)
	}
}

func TestShortSecretsAreNotRevealed(t *testing.T) {
	t.Parallel()
	if got := Hide("n").Clean("unwilling to verify password=n"); got != "unwilling to verify password=•••" {
		t.Errorf("Clean = %q", got)
	}
	if got := Hide("s3cr").Clean("PASSs3crx"); got != "PASS•••x" {
		t.Errorf("Clean = %q", got)
	}
}
