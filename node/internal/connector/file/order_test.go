package file_test

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/file"
	"signalbox.internal/node/internal/connector/folder"
	"signalbox.internal/odb"
)

func fileChannel(t *testing.T, settings string) *odb.ChannelSpec {
	t.Helper()
	spec, err := odb.Decode("channel", []byte(`{"transport":"file","connection":"inbox","service":"s",`+settings+`}`))
	if err != nil {
		t.Fatal(err)
	}
	return spec.(*odb.ChannelSpec)
}

// putStockFiles writes three files, of which the last by name is the oldest.
func putStockFiles(t *testing.T, dir string) {
	t.Helper()
	for name, day := range map[string]int{"stock-31.01.csv": 31, "stock-01.02.csv": 32, "stock-01.02b.csv": 32} {
		at, modified := filepath.Join(dir, name), time.Date(2020, 1, day, 0, 0, 0, 0, time.UTC)
		if err := errors.Join(os.MkdirAll(dir, 0o700), os.WriteFile(at, nil, 0o600), os.Chtimes(at, modified, modified)); err != nil {
			t.Fatal(err)
		}
	}
}

func TestOrderOfWaitingFiles(t *testing.T) {
	t.Parallel()
	byAge := []string{"stock-31.01.csv", "stock-01.02.csv", "stock-01.02b.csv"}
	for name, c := range map[string]struct {
		folder, settings string
		want             []string
	}{
		"by default":    {want: byAge},
		"after a crash": {folder: "work/a/orders", want: byAge},
		"by name":       {settings: `,"oldest_first":false`, want: slices.Sorted(slices.Values(byAge))},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			putStockFiles(t, filepath.Join(dir, c.folder))
			link, err := folder.Connector{Own: dir}.Open(&odb.OutgoingSpec{Folder: odb.FolderRules{Root: "."}}, host{})
			if err != nil {
				t.Fatal(err)
			}
			channel := odb.Named[*odb.ChannelSpec]{Definition: odb.Definition{Name: "orders"}, S: fileChannel(t, `"file":{"settle":"0s"`+c.settings+`}`)}
			source, err := file.Receive(t.Context(), link.(file.System), "a", connector.Subscription{Named: channel})
			if err != nil {
				t.Fatal(err)
			}
			defer source.Close()
			for i, want := range c.want {
				d, err := source.Next(t.Context())
				if err != nil {
					t.Fatal(err)
				}
				if got := d.Meta["file"].(map[string]any)["name"]; got != want {
					t.Errorf("file %d is %s, want %s", i+1, got, want)
				}
			}
		})
	}
}

func TestOneNodePollsOnlyIfOrderOrTrackingRequiresIt(t *testing.T) {
	t.Parallel()
	for settings, want := range map[string]bool{
		`"file":{}`:                                 true,
		`"max_in_flight":4`:                         false,
		`"file":{"oldest_first":false}`:             false,
		`"max_in_flight":4,"file":{"after":"keep"}`: true,
	} {
		if got := file.SingleConsumer(fileChannel(t, settings)); got != want {
			t.Errorf("%s: got %t, want %t", settings, got, want)
		}
	}
}
