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
