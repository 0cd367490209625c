package shellword

import (
	"encoding/json"
	"os"
	"os/exec"
	"runtime"
	"testing"
)

func TestShReadsQuotedWords(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("Windows has no sh")
	}
	words := []string{"", "My Data [ü]", "R&D", "$HOME", "[t]estdata", "{a,b}", "\xff"}
	for c := rune(1); c < 128; c++ {
		words = append(words, string(c), "a"+string(c)+"b")
	}
	script, want := `printf '<%s>'`, ""
	for _, word := range words {
		script += " " + Quote(word)
		want += "<" + word + ">"
	}
	if got, err := exec.Command("sh", "-c", script).CombinedOutput(); err != nil || string(got) != want {
		t.Errorf("sh read %q, %v; want %q", got, err, want)
	}
	if plain := "/home/jürgen/node-1.a"; Quote(plain) != plain {
		t.Errorf("%s has needless quotes", Quote(plain))
	}
}

// The frontend's quoting is tested against the same file.
func TestWindowsSpelling(t *testing.T) {
	text, err := os.ReadFile("testdata/windows.json")
	if err != nil {
		t.Fatal(err)
	}
	var spellings map[string]string
	if err := json.Unmarshal(text, &spellings); err != nil {
		t.Fatal(err)
	}
	for word, want := range spellings {
		if got := quoteWindows(word); got != want {
			t.Errorf("%s is quoted as %s, want %s", word, got, want)
		}
	}
}
