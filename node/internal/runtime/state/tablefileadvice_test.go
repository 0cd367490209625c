package state

import (
	"strings"
	"testing"

	"signalbox.internal/node/wire/stateapi"
)

// A dictionary always has a header, so the library's advice to disable it does not apply.
func TestRepeatedSystemAdvice(t *testing.T) {
	_, err := csvRows(stateapi.ImportDictionary{Table: []byte("erp,erp\nPL,Poland\n")})
	if err == nil || strings.Contains(err.Error(), "header option") || !strings.Contains(err.Error(), `"erp"`) ||
		!strings.HasSuffix(err.Error(), "; the first line must name the systems") {
		t.Errorf("got %v, want the repeated name and only the advice for dictionaries", err)
	}
}
