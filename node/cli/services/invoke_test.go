package services

import (
	"testing"

	"signalbox.internal/node/api"
)

func TestDetailsText(t *testing.T) {
	const other = `[{"pointer":"/a","message":"bad","hint":"x"}]`
	for details, want := range map[string]string{
		`[{"pointer":"/a","message":"bad"},{"pointer":"/b","message":"worse"}]`: "/a: bad\n         /b: worse",
		other: other,
	} {
		if got := detailsText(&api.Problem{Code: "invalid_input", Details: []byte(details)}); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
