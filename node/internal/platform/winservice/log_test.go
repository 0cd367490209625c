package winservice

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestLogRotatesWhileViewed(t *testing.T) {
	log := &Log{Dir: filepath.Join(t.TempDir(), "later")}
	defer log.Close()
	if _, err := fmt.Fprintln(log, "lost"); err == nil {
		t.Fatal("wrote to a missing directory")
	}
	os.Mkdir(log.Dir, 0o700)
	viewer, err := os.Create(LogPath(log.Dir))
	if err != nil {
		t.Fatal(err)
	}
	defer viewer.Close()
	for i := range 8 {
		if _, err := fmt.Fprintf(log, "%d%s\n", i, strings.Repeat(" ", maxLog/4)); err != nil {
			t.Fatal(err)
		}
	}
	for suffix, want := range map[string]string{".1": "[3 4 5]", "": "[6 7]"} {
		text, err := os.ReadFile(LogPath(log.Dir) + suffix)
		if got := fmt.Sprint(strings.Fields(string(text))); got != want {
			t.Errorf("service.log%s has the lines %.40q (%v), want %s", suffix, got, err, want)
		}
	}
}
