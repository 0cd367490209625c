package peertest

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"signalbox.internal/cluster"
	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/odb"
)

// Open returns a node of those that share a folder, so that each can be in a process of its
// own. It sees the others as soon as they are open, and holds them to be up from then on.
func Open(t testing.TB, dir, name string) *Node {
	t.Helper()
	return OpenAt(t, dir, name, loopback)
}

// OpenAt is [Open] for a node that answers at an address which the others reach.
func OpenAt(t testing.TB, dir, name, address string) *Node {
	t.Helper()
	keys := filepath.Join(dir, "ca")
	if err := os.MkdirAll(keys, 0o700); err != nil {
		t.Fatal(err)
	}
	authority, err := cluster.OpenAuthority(keys, "test")
	if err != nil {
		t.Fatal(err)
	}
	n := open(t, authority, name, address)
	client := peer.NewClient(n.Trust)
	t.Cleanup(client.Close)
	n.Nodes = peer.NewNodes(client, func() []member.View { return seen(dir, name) })
	half := filepath.Join(dir, "."+name)
	if err := os.WriteFile(half, []byte(n.ID+" "+n.Address), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.Rename(half, filepath.Join(dir, name+".node")); err != nil {
		t.Fatal(err)
	}
	return n
}

func seen(dir, own string) (views []member.View) {
	files, _ := filepath.Glob(filepath.Join(dir, "*.node")) //nolint:errcheck // the pattern is good
	for _, path := range files {
		var id, address string
		text, err := os.ReadFile(path)
		if _, scanned := fmt.Sscan(string(text), &id, &address); err != nil || scanned != nil {
			continue
		}
		name := strings.TrimSuffix(filepath.Base(path), ".node")
		views = append(views, member.View{
			Member: odb.Member{ID: id, Name: name, MemberReport: odb.MemberReport{Control: address}}, State: cluster.Up, Local: name == own,
			Meta: cluster.Meta{Control: address},
		})
	}
	return views
}
