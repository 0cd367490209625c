package desktop

import (
	"archive/tar"
	"compress/gzip"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"testing"

	"signalbox.internal/app"
)

// releasedWindowFile returns window.json from a release's archive of the app's folder.
func releasedWindowFile(release string) ([]byte, error) {
	archive, err := os.Open(filepath.Join("../../build/released", release, "desktop.tar.gz"))
	if err != nil {
		return nil, err
	}
	defer archive.Close()
	z, err := gzip.NewReader(archive)
	if err != nil {
		return nil, err
	}
	for r := tar.NewReader(z); ; {
		h, err := r.Next()
		if err != nil {
			return nil, err
		}
		if h.Name == "desktop/"+settingsFile {
			return io.ReadAll(r)
		}
	}
}

func TestReleasedSettings(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	text, err := releasedWindowFile("e047736")
	if err == nil {
		err = os.WriteFile(filepath.Join(dir, settingsFile), text, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	want := settings{
		Version: settingsVersion, Width: 1440, Height: 900, Maximised: true, GPU: app.GPUOnDemand,
		Dark: true, Language: "de", Texts: map[string]string{"window.file": "Datei"},
	}
	if got, err := loadSettings(dir); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("loadSettings() = %+v, %v, want %+v", got, err, want)
	}
}
