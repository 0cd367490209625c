package project

import (
	"reflect"
	"testing"
)

func filesOf(pairs ...string) map[string][]byte {
	files := map[string][]byte{}
	for i := 0; i < len(pairs); i += 2 {
		files[pairs[i]] = []byte(pairs[i+1])
	}
	return files
}

func TestReconcile(t *testing.T) {
	t.Parallel()
	active := filesOf("a.ts", "a\n", "b.csv", "b\r\n", ".gitignore", "x")
	for name, c := range map[string]struct{ folder, want map[string][]byte }{
		"line endings": {filesOf("a.ts", "\ufeffa\r\n", "b.csv", "b\n"), active},
		"changed file": {filesOf("a.ts", "z\r\n", "b.csv", "b\n"), filesOf("a.ts", "z\r\n", "b.csv", "b\r\n")},
		"deleted file": {filesOf("a.ts", "a\r\n"), filesOf("a.ts", "a\n")},
		"new file":     {filesOf("a.ts", "a\n", "b.csv", "b\r\n", "c.ts", ""), filesOf("a.ts", "a\n", "b.csv", "b\r\n", "c.ts", "")},
	} {
		if got := Reconcile(c.folder, active); !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
