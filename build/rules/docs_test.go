package rules_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var link = regexp.MustCompile(`\]\(([^)\s]+)\)`)

// Links between pages lead to files that are there, and to headings that they have.
func TestLinks(t *testing.T) {
	t.Parallel()
	var pages []string
	err := filepath.WalkDir(".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && skipped(filepath.ToSlash(name)):
			return fs.SkipDir
		case filepath.Ext(name) == ".md":
			pages = append(pages, name)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	links := 0
	for _, page := range pages {
		for _, m := range link.FindAllStringSubmatch(read(t, page), -1) {
			if strings.Contains(m[1], "://") {
				continue
			}
			links++
			file, heading, _ := strings.Cut(m[1], "#")
			target := page
			if file != "" {
				target = filepath.Join(filepath.Dir(page), file)
			}
			if _, err := os.Stat(target); err != nil {
				t.Errorf("%s links to %s, which is not there", page, m[1])
			} else if heading != "" && !hasHeading(read(t, target), heading) {
				t.Errorf("%s links to %s, which has no such heading", page, m[1])
			}
		}
	}
	if links < 30 {
		t.Errorf("only %d links were found", links)
	}
}

func read(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

var noAnchor = regexp.MustCompile(`[^\p{L}\p{N} _-]`)

func hasHeading(text, anchor string) bool {
	for line := range strings.Lines(text) {
		title, isHeading := strings.CutPrefix(strings.TrimLeft(line, "#"), " ")
		if isHeading && strings.HasPrefix(line, "#") &&
			strings.ReplaceAll(noAnchor.ReplaceAllString(strings.ToLower(strings.TrimSpace(title)), ""), " ", "-") == anchor {
			return true
		}
	}
	return false
}

// The following tests enforce the structure that docs/development/manual.md describes.

func TestConnectionPages(t *testing.T) {
	t.Parallel()
	want := []string{"Example", "Settings", "Operations", "Delivery", "Limits", "Tested against"}
	for _, page := range pagesBelow(t, "docs/reference/connections") {
		if got := sections(read(t, page)); !slices.Equal(got, want) {
			t.Errorf("%s has the sections %q, want %q", page, got, want)
		}
	}
}

var firstStep = regexp.MustCompile(`(?m)^1\. `)

func TestTaskPages(t *testing.T) {
	t.Parallel()
	want := []string{"Result", "If it fails", "Reference"}
	for _, page := range pagesBelow(t, "docs/tasks") {
		text := read(t, page)
		if task, _, _ := strings.Cut(withoutCode(text), "\n## Result\n"); !firstStep.MatchString(task) {
			t.Errorf("%s has no numbered steps before its result", page)
		}
		all := sections(text)
		if got := all[max(0, len(all)-len(want)):]; !slices.Equal(got, want) {
			t.Errorf("%s ends with the sections %q, want %q", page, got, want)
		}
	}
}

func TestPicturesAreUsed(t *testing.T) {
	t.Parallel()
	used := map[string]bool{}
	for _, page := range append(pagesBelow(t, "docs"), "README.md") {
		for _, m := range link.FindAllStringSubmatch(read(t, page), -1) {
			used[filepath.Join(filepath.Dir(page), m[1])] = true
		}
	}
	pictures, err := os.ReadDir("docs/images")
	if err != nil {
		t.Fatal(err)
	}
	for _, picture := range pictures {
		if name := filepath.Join("docs/images", picture.Name()); !used[name] {
			t.Errorf("no page shows %s: add it to a page, or delete it and its step in frontend/e2e", name)
		}
	}
}

func TestNoCommitHashes(t *testing.T) {
	t.Parallel()
	for _, page := range pagesBelow(t, "docs") {
		if page == "docs/reference/compatibility.md" || strings.HasPrefix(page, "docs/development/") {
			continue
		}
		if hashes := commitHashes(read(t, page)); len(hashes) > 0 {
			t.Errorf("%s has the commit hashes %q: only CHANGELOG.md mentions other releases", page, hashes)
		}
	}
}

func TestCommitHashes(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		text string
		want []string
	}{
		"code span":     {"Since `3e6959c`, it is.", []string{"3e6959c"}},
		"plain text":    {"Since ccbc6bb5d.", []string{"ccbc6bb5d"}},
		"word, number":  {"It defaced 1000000 rows.", nil},
		"part of an ID": {"`123e4567-e89b` and `id=3e6959c`", nil},
		"sample output": {"1. Run it.\n\n   ```\n   version 3e6959c\n   ```\n", nil},
		"after a block": {"```\n```\n3e6959c\n", []string{"3e6959c"}},
	} {
		if got := commitHashes(c.text); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

var (
	// compound matches a word with what is joined to it, so that a part of an ID or a URL is no word.
	compound = regexp.MustCompile(`[\w=/-]+`)
	hashLike = regexp.MustCompile(`^([0-9a-f]{7,12}|[0-9a-f]{40})$`)
)

// commitHashes returns the short and full hashes outside code blocks, whose sample output has similar IDs.
func commitHashes(text string) []string {
	return slices.DeleteFunc(compound.FindAllString(withoutCode(text), -1), func(word string) bool {
		return !hashLike.MatchString(word) || !strings.ContainsAny(word, "abcdef") || !strings.ContainsAny(word, "0123456789")
	})
}

// pagesBelow returns the Markdown files below dir, with forward slashes. It fails if there are none.
func pagesBelow(t *testing.T, dir string) []string {
	t.Helper()
	var pages []string
	err := filepath.WalkDir(dir, func(name string, _ fs.DirEntry, err error) error {
		if filepath.Ext(name) == ".md" {
			pages = append(pages, filepath.ToSlash(name))
		}
		return err
	})
	if err != nil || len(pages) == 0 {
		t.Fatalf("found %d pages below %s: %v", len(pages), dir, err)
	}
	return pages
}

var codeBlock = regexp.MustCompile("(?ms)^ *```.*?^ *```")

func withoutCode(text string) string { return codeBlock.ReplaceAllString(text, "") }

// sections returns the second-level headings of a page.
func sections(text string) []string {
	var titles []string
	for line := range strings.Lines(withoutCode(text)) {
		if title, isSection := strings.CutPrefix(line, "## "); isSection {
			titles = append(titles, strings.TrimSpace(title))
		}
	}
	return titles
}

func TestIndexListsEveryPage(t *testing.T) {
	t.Parallel()
	index := read(t, "docs/README.md")
	for _, pattern := range []string{"start/*.md", "tasks/*.md", "reference/*.md", "reference/*/*.md"} {
		pages, err := fs.Glob(os.DirFS("docs"), pattern)
		if err != nil || len(pages) == 0 {
			t.Fatalf("found no page for %s: %v", pattern, err)
		}
		for _, page := range pages {
			if !strings.Contains(index, "("+page+")") {
				t.Errorf("docs/README.md does not link to %s", page)
			}
		}
	}
}
