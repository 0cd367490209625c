package message

import (
	"maps"
	"strings"
	"testing"
)

func TestExtensionIsNoParameter(t *testing.T) {
	t.Parallel()
	n := inUse.New("name", "a", "user", "b").Extended(", got %q", "hunter2")
	if want := `a is used by b, got "hunter2"`; n.Text != want {
		t.Errorf("got %q, want %q", n.Text, want)
	}
	if want := map[string]string{"name": "a", "user": "b"}; !maps.Equal(n.Cause.Params, want) {
		t.Errorf("got %v, want %v", n.Cause.Params, want)
	}
}

func TestCopiesLeaveTheOriginalUnchanged(t *testing.T) {
	t.Parallel()
	var list List
	list.Add(inUse.New("name", "a", "user", "b"))
	list.Add(nil)
	list.Add(&Notice{Text: "plain"})
	changed := list.Map(strings.ToUpper)
	if got, want := changed.Join("; "), "A IS USED BY B; PLAIN"; got != want || changed[1].Cause != nil {
		t.Errorf("got %q with %+v, want %q", got, changed, want)
	}
	if got, want := changed[0].Cause.With("user", "c").Params, map[string]string{"name": "A", "user": "c"}; !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	if list[0].Cause.Params["name"] != "a" || changed[0].Cause.Params["user"] != "B" {
		t.Errorf("an original has changed: %+v, %+v", list[0].Cause, changed[0].Cause)
	}
}

func TestLongListHasNoEnglishInItsParameter(t *testing.T) {
	t.Parallel()
	n := Template{Code: "paused", Text: "paused: {names}"}.Listing("names", []string{"a", "b", "c", "d"}, 2)
	if n.Text != "paused: a, b and 2 more" || n.Cause.Params["names"] != "a, b, …" {
		t.Errorf("got %q with %v", n.Text, n.Cause.Params)
	}
}
