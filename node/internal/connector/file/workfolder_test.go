package file_test

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/file"
	"signalbox.internal/odb"
)

// caseInsensitive resolves work/A/Orders to the existing work/a/orders, as Windows does.
type caseInsensitive struct{ file.System }

func resolveCase(name string) string {
	return strings.TrimSuffix(strings.NewReplacer("work/A/Orders/", "work/a/orders/", "work/a/Orders/", "work/a/orders/").Replace(name+"/"), "/")
}

func (c caseInsensitive) MakeFolder(ctx context.Context, name string) error {
	return c.System.MakeFolder(ctx, resolveCase(name))
}

func (c caseInsensitive) List(ctx context.Context, name string) ([]file.Info, error) {
	return c.System.List(ctx, resolveCase(name))
}

func TestChannelNamesThatDifferInCase(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	testkit.Bubble(t, func(t *testing.T) {
		in := newInbox(t, "move")
		spec, err := odb.Decode("channel", []byte(`{"transport":"file","connection":"inbox","service":"s","file":{"settle":"0s","every":"1s","pattern":"b*"}}`))
		if err != nil {
			t.Fatal(err)
		}
		in.drop("work/a/orders/a1")
		other := *in
		for _, node := range []string{"a", "a", "b"} { // a start, a restart and a takeover
			other.source, err = file.Receive(t.Context(), caseInsensitive{in.System}, node, connector.Subscription{
				Named: odb.Named[*odb.ChannelSpec]{Definition: odb.Definition{Name: "Orders"}, S: spec.(*odb.ChannelSpec)}, Exclusive: true,
			})
			if err != nil {
				t.Fatal(err)
			}
			folders, _ := os.ReadDir(filepath.Join(in.dir, "work", "a"))
			if len(folders) != 2 {
				t.Fatalf("the work folders are %v, want one for each channel", folders)
			}
			claimed := "work/a/" + folders[0].Name() + "/b1"
			other.drop(claimed, "b2")
			other.expect(connector.Done, claimed, "b2")
		}
		_, err = file.Receive(t.Context(), caseInsensitive{in.System}, "A", connector.Subscription{
			Named: odb.Named[*odb.ChannelSpec]{Definition: odb.Definition{Name: "Orders"}, S: spec.(*odb.ChannelSpec)}, Left: func(string) bool { return false },
		})
		if err == nil || !strings.Contains(err.Error(), "node a uses it") {
			t.Errorf("node A started with %v, want an error that names node a", err)
		}
		in.expect(connector.Done, "work/a/orders/a1")
	})
}
