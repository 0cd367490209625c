package project

import (
	"bytes"
	"path"
	"slices"
	"strings"

	"signalbox.internal/node/internal/promote"
	"signalbox.internal/node/internal/runtime/deploy"
)

// SameText reports whether two files are equal apart from what Git and editors change on their own:
// line endings and the byte order mark.
func SameText(a, b []byte) bool {
	if bytes.Equal(a, b) {
		return true
	}
	x, isText := promote.Text(a)
	y, bothText := promote.Text(b)
	return isText && bothText && x == y
}

// Ignored reports whether a project folder omits the file at a slash-separated path: what a
// deployment omits, and what editors, merge tools and file managers leave behind.
func Ignored(file string) bool {
	base := strings.ToLower(path.Base(file))
	return slices.ContainsFunc(strings.Split(file, "/"), deploy.IsIgnored) ||
		slices.Contains([]string{"thumbs.db", "desktop.ini"}, base) ||
		slices.Contains([]string{".bak", ".orig", ".rej", ".swp"}, path.Ext(base)) ||
		strings.HasPrefix(base, "~$") || strings.HasPrefix(base, "#") && strings.HasSuffix(base, "#")
}

// Reconcile returns the files of a package from a project folder with the bytes of the active
// version wherever [SameText] holds, so that a checkout on Windows has the same hash as one on
// Linux. If only files that a folder cannot contain are missing, it returns the active version.
func Reconcile(files, active map[string][]byte) map[string][]byte {
	out := make(map[string][]byte, len(files))
	same := true
	for name, content := range files {
		if old, existed := active[name]; existed && SameText(old, content) {
			content = old
		} else {
			same = false
		}
		out[name] = content
	}
	for name := range active {
		_, present := files[name]
		same = same && (present || Ignored(name))
	}
	if same {
		return active
	}
	return out
}
