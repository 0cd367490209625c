package file_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/file"
	"signalbox.internal/node/internal/connector/folder"
	"signalbox.internal/odb"
)

type host struct{ connector.Host }

func (host) Name() string { return "inbox" }

// watched calls seen after each look into a folder.
type watched struct {
	file.System
	seen func(folder string)
}

func (w watched) List(ctx context.Context, folder string) ([]file.Info, error) {
	all, err := w.System.List(ctx, folder)
	w.seen(folder)
	return all, err
}

// A file that is put away while the folder is being looked at is not taken for one that an
// earlier life of the node has left.
func TestSettledDuringALook(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	link, err := folder.Connector{Own: dir}.Open(&odb.OutgoingSpec{Folder: odb.FolderRules{Root: "."}}, host{})
	if err != nil {
		t.Fatal(err)
	}
	spec, err := odb.Decode("channel", []byte(`{"transport":"file","connection":"inbox","service":"s","file":{"settle":"0s","every":"1ms"}}`))
	if err != nil {
		t.Fatal(err)
	}
	var first *connector.Delivery
	system := watched{link.(file.System), func(folder string) {
		if folder != "work/a/orders" || first == nil {
			return
		}
		err := first.Settle(t.Context(), connector.Done, nil)
		first = nil
		if errors.Join(err, os.WriteFile(filepath.Join(dir, "2.txt"), nil, 0o600)) != nil {
			t.Errorf("the first file cannot be settled, or the second written: %v", err)
		}
	}}
	source, err := file.Receive(t.Context(), system, "a", connector.Subscription{Named: odb.Named[*odb.ChannelSpec]{Definition: odb.Definition{Name: "orders"}, S: spec.(*odb.ChannelSpec)}})
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "1.txt"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if first, err = source.Next(t.Context()); err != nil {
		t.Fatal(err)
	}
	next, err := source.Next(t.Context())
	if err != nil || next.Meta["file"].(map[string]any)["name"] != "2.txt" {
		t.Errorf("after the first file comes %+v, %v; want 2.txt", next, err)
	}
	if err := source.Close(); err != nil {
		t.Error(err)
	}
}
