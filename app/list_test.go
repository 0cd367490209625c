package app

import "testing"

func TestTestCopyIsDistinguishedFromItsOriginal(t *testing.T) {
	t.Parallel()
	l := &list{entries: []entry{
		{"original", SaveCluster{Fingerprint: "a"}}, {"other", SaveCluster{Fingerprint: "b"}}, {"copy", SaveCluster{Fingerprint: "a"}},
	}}
	for _, c := range []struct {
		ca, issuer, want string
		certain          bool
	}{
		{"a", "copy", "copy", true},
		{"a", "original", "original", true},
		{"a", "", "original", false},
		{"a", "other", "original", false},
		{"b", "", "other", true},
		{"c", "copy", "", false},
	} {
		if got, certain := l.identify(c.ca, c.issuer); got.ID != c.want || certain != c.certain {
			t.Errorf("%+v: got %q, certain %t", c, got.ID, certain)
		}
	}
}

func TestTestCopyNamesItsOriginal(t *testing.T) {
	t.Parallel()
	l := &list{entries: []entry{
		{"original", SaveCluster{Name: "depot", Fingerprint: "a", Environment: "test"}},
		{"other", SaveCluster{Fingerprint: "b", Environment: "test"}},
		{"copy", SaveCluster{Fingerprint: "a", Environment: "test"}},
		{"successor", SaveCluster{Fingerprint: "a", Environment: "production"}},
	}}
	want := map[string]string{"copy": "depot"}
	for _, e := range l.all() {
		if got := l.originalOf(e); got != want[e.ID] {
			t.Errorf("%s: got %q, want %q", e.ID, got, want[e.ID])
		}
	}
}
