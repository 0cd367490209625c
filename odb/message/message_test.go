package message

import (
	"errors"
	"fmt"
	"maps"
	"testing"
)

var inUse = Template{Code: "in_use", Text: "{name} is used by {user}"}

func TestParametersStayText(t *testing.T) {
	t.Parallel()
	n := inUse.New("name", "{user}", "user", "$1 %s")
	if want := "{user} is used by $1 %s"; n.Text != want {
		t.Errorf("got %q, want %q", n.Text, want)
	}
	if want := map[string]string{"name": "{user}", "user": "$1 %s"}; !n.Cause.Is("in_use") || !maps.Equal(n.Cause.Params, want) {
		t.Errorf("got %+v, want in_use with %v", n.Cause, want)
	}
}

func TestCauseSurvivesWrapping(t *testing.T) {
	t.Parallel()
	if got := CauseOf(fmt.Errorf("delete: %w", inUse.New("name", "a", "user", "b"))); !got.Is("in_use") {
		t.Errorf("got %+v, want in_use", got)
	}
	if got := CauseOf(errors.New("plain")); got != nil {
		t.Errorf("got %+v for an error without a cause", got)
	}
}
