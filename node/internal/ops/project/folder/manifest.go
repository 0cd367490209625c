package folder

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strings"

	"signalbox.internal/node/internal/ops/project"
	"signalbox.internal/node/internal/promote"
	"signalbox.internal/node/internal/runtime/deploy"
)

const (
	manifestFile   = ".signalbox-export"
	manifestHeader = "# Written by signalbox export --project. The next export replaces or deletes only these files,\n# and only if they are unchanged. Commit this file.\n"
)

// manifest maps the files that an export wrote to their digests.
type manifest map[string]string

// digest identifies a file's content, whatever line endings the checkout has.
func digest(content []byte) string {
	if text, ok := promote.Text(content); ok {
		content = []byte(text)
	}
	return fmt.Sprintf("%x", sha256.Sum256(content))
}

// readManifest skips the lines that an export cannot have written, such as the markers of a merge
// conflict. Losing an entry is safe: its file then counts as the user's.
func readManifest(root fs.FS) (manifest, error) {
	m := manifest{}
	content, err := readFile(root, manifestFile)
	if errors.Is(err, fs.ErrNotExist) {
		return m, nil
	}
	text, _ := promote.Text(content)
	for line := range strings.SplitSeq(text, "\n") {
		sum, name, _ := strings.Cut(line, "  ")
		managed := strings.HasPrefix(name, definitionsDir+"/") || strings.HasPrefix(name, packagesDir+"/")
		if managed && deploy.IsPlainPath(name) && !project.Ignored(name) {
			m[name] = sum
		}
	}
	return m, err
}

// wrote reports whether an export wrote this content to the file. Case is ignored, as on Windows and macOS.
func (m manifest) wrote(name string, content []byte) bool {
	sum := digest(content)
	if recorded, ok := m[name]; ok {
		return recorded == sum
	}
	for other, recorded := range m {
		if recorded == sum && strings.EqualFold(other, name) {
			return true
		}
	}
	return false
}

func (m manifest) format() []byte {
	text := []byte(manifestHeader)
	for _, name := range slices.Sorted(maps.Keys(m)) {
		text = fmt.Appendf(text, "%s  %s\n", m[name], name)
	}
	return text
}
