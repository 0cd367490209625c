package main

import (
	"fmt"
	"io"
	"os"
	"strings"
)

const head = `What others wrote of this program, and under which licence. A part is a Go module or an
npm package; its name and version tell where its source can be got.
`

// writeLicences writes the licence texts of all parts, one after the other.
func writeLicences(out io.Writer, parts []part) error {
	if _, err := io.WriteString(out, head); err != nil {
		return err
	}
	for _, p := range parts {
		if _, err := fmt.Fprintf(out, "\n%s\n%s %s\n\n", strings.Repeat("-", 60), p.name, p.version); err != nil {
			return err
		}
		if len(p.texts) == 0 && p.kind == "library" {
			if _, err := fmt.Fprintf(out, "The package has no licence file. Its package.json says: %s, author %s\n", p.spdx, p.author); err != nil {
				return err
			}
		}
		for _, path := range p.texts {
			text, err := os.ReadFile(path)
			if err != nil {
				return fmt.Errorf("read the licence of %s: %w", p.name, err)
			}
			if _, err := out.Write(text); err != nil {
				return err
			}
		}
	}
	return nil
}
