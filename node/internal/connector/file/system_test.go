package file

import "testing"

func TestPathsDoNotDependOnTheHost(t *testing.T) {
	for name, want := range map[string]bool{
		"2027-01-04T08:30.json": true, "aux/a.json": true, "": true, "..a": true, "a/../b": true,
		"..": false, "a/../../b": false, "/a": false, "a\x00": false,
	} {
		if _, got := clean(name); got != want {
			t.Errorf("%q is accepted: %v, want %v", name, got, want)
		}
	}
}
