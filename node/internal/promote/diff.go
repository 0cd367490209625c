package promote

import (
	"bytes"
	"maps"
	"slices"
	"strings"

	"github.com/rogpeppe/go-internal/diff"

	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/textfile"
)

// Limits of the source diffs in one plan, in bytes.
const (
	maxFileDiff = 256 << 10
	maxPlanDiff = 8 << 20
)

// dependencyFile holds the npm packages that a package bundles.
const dependencyFile = "signalbox.npm.json"

// Text returns a file's content without a byte order mark and with LF instead of CRLF.
// It returns false for a binary file.
func Text(content []byte) (string, bool) {
	text, err := textfile.Decode(content)
	return strings.ReplaceAll(text, "\r\n", "\n"), err == nil
}

// Differ compares the versions of the packages in one plan. The zero value is ready to use.
type Differ struct{ total int }

// Files lists the files that differ between two versions of a package; before is nil for a new one.
func (d *Differ) Files(before, after map[string][]byte) []projectapi.FileChange {
	paths := slices.AppendSeq(slices.Collect(maps.Keys(before)), maps.Keys(after))
	slices.Sort(paths)
	changes := []projectapi.FileChange{}
	for _, path := range slices.Compact(paths) {
		old, existed := before[path]
		now, exists := after[path]
		change := projectapi.FileChange{Path: path, Op: odb.Update}
		switch {
		case !existed:
			change.Op = odb.Create
		case !exists:
			change.Op = odb.Delete
		case bytes.Equal(old, now):
			continue
		}
		change.Diff, change.Note = d.hunks(change, old, now)
		changes = append(changes, change)
	}
	return changes
}

// hunks returns the diff of a file, or a note that says why there is none.
func (d *Differ) hunks(change projectapi.FileChange, before, after []byte) (hunks, note string) {
	old, wasText := Text(before)
	now, isText := Text(after)
	switch {
	case change.Path == dependencyFile:
		return "", "bundled npm dependencies"
	case !wasText || !isText:
		return "", "binary file"
	case old == now && change.Op == odb.Update:
		return "", "only the line endings or the encoding differ"
	case old == now:
		return "", "empty file"
	}
	unified := string(diff.Diff("a", []byte(old), "b", []byte(now)))
	_, hunks, _ = strings.Cut(unified, "+++ b\n")
	if len(hunks) > maxFileDiff || d.total+len(hunks) > maxPlanDiff {
		return "", "the diff is too large to show"
	}
	d.total += len(hunks)
	return hunks, ""
}
