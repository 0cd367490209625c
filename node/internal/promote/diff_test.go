package promote

import (
	"reflect"
	"strings"
	"testing"

	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/odb"
)

func filesOf(pairs ...string) map[string][]byte {
	files := map[string][]byte{}
	for i := 0; i < len(pairs); i += 2 {
		files[pairs[i]] = []byte(pairs[i+1])
	}
	return files
}

func TestDiff(t *testing.T) {
	t.Parallel()
	before := filesOf("same", "x", "changed", "a\nb\n", "deleted", "a\n", "endings", "a\n", "image", "\xff\x00")
	after := filesOf("same", "x", "changed", "\ufeffa\r\nc\r\n", "endings", "a\r\n", "image", "\xfe\x00", "large", strings.Repeat("line\n", maxFileDiff/5))
	want := []projectapi.FileChange{
		{Path: "changed", Op: odb.Update, Diff: "@@ -1,2 +1,2 @@\n a\n-b\n+c\n"},
		{Path: "deleted", Op: odb.Delete, Diff: "@@ -1,1 +0,0 @@\n-a\n"},
		{Path: "endings", Op: odb.Update, Note: "only the line endings or the encoding differ"},
		{Path: "image", Op: odb.Update, Note: "binary file"},
		{Path: "large", Op: odb.Create, Note: "the diff is too large to show"},
	}
	if got := new(Differ).Files(before, after); !reflect.DeepEqual(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
