package generate

import (
	"crypto/sha256"
	"fmt"
	"strings"

	"signalbox.internal/odb/textfile"
)

// Stamp prepends a line with the checksum of text. comment starts a comment in its language.
func Stamp(comment, text string) string {
	return comment + " Generated from integration.yaml. Checksum: " + checksum(text) + "\n" + text
}

// Intact reports whether a file is as [Stamp] returned it, apart from its encoding and line endings.
func Intact(file string) bool {
	text, err := textfile.Decode([]byte(file))
	first, rest, _ := strings.Cut(textfile.Lines(text), "\n")
	return err == nil && strings.HasSuffix(first, " Checksum: "+checksum(rest))
}

// Edited returns the [CodeFiles] in files that were written or changed manually.
func Edited(files map[string]string) (paths []string) {
	for _, path := range CodeFiles {
		if text, ok := files[path]; ok && !Intact(text) {
			paths = append(paths, path)
		}
	}
	return paths
}

func checksum(text string) string {
	return fmt.Sprintf("%.8x", sha256.Sum256([]byte(strings.TrimRight(textfile.Lines(text), "\n"))))
}
