//go:build unix

package systems_test

import (
	"bytes"
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"signalbox.internal/build/testservers"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/smb"
	"signalbox.internal/odb"
)

func TestSMBSettings(t *testing.T) {
	t.Parallel()
	if err := connector.Declare([]connector.Connector{smb.Connector{}}); err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		more  spec
		field string // that is rejected
	}{
		"backslashes":     {spec{"smb": spec{"share": "c$", "folder": `\orders\in`}}, ""},
		"no share":        {spec{"smb": spec{}}, "share"},
		"UNC path":        {spec{"smb": spec{"share": `\\server\files`}}, "share"},
		"parent folder":   {spec{"smb": spec{"share": "s", "folder": `a\..\..`}}, "folder"},
		"drive":           {spec{"smb": spec{"share": "s", "folder": `C:\orders`}}, "folder"},
		"no user":         {spec{"username": ""}, "username"},
		"two domains":     {spec{"username": `A\ann`, "smb": spec{"share": "s", "domain": "B"}}, "domain"},
		"upload settings": {spec{"upload": spec{"temporary_name": "{name}"}}, "temporary_name"},
	} {
		definition := spec{"type": "smb", "host": "h", "username": "ann", "smb": spec{"share": "s"}}
		maps.Copy(definition, c.more)
		text, _ := json.Marshal(definition)
		if _, err := odb.Decode("outgoing", text); (err == nil) != (c.field == "") || err != nil && !strings.Contains(err.Error(), c.field) {
			t.Errorf("%s: %v, want an error about %q", name, err, c.field)
		}
	}
}

// The other tests use a share that requires encryption. This server requires nothing.
func TestSMBShares(t *testing.T) {
	t.Parallel()
	samba := testservers.Samba(t, "server signing = auto", "map to guest = Bad User", "guest ok = yes", "guest account = root", "workgroup = ACME")
	s := smbServer(samba).site(t)
	on := func(share, protection, user string) {
		s.connect(s.port, spec{"username": user, "smb": spec{"share": share, "folder": s.folder, "protection": protection}})
	}

	on(testservers.SignedShare, "signing", `ACME\`+samba.User)
	data := randomBytes(t, 3<<20)
	s.check(s.system.Create(t.Context(), "Signed", bytes.NewReader(data)))
	if got, err := s.system.Read(t.Context(), "Signed", 0, 4<<20); err != nil || !bytes.Equal(got, data) {
		t.Errorf("read %d bytes: %v", len(got), err)
	}
	s.fails("file.write", `"path":"SIGNED","text":"x"`, "exists")
	open, err := s.system.Open(t.Context(), "Signed")
	s.check(err)
	s.Refused("file.delete", args(`"path":"Signed"`), "file_failed", "sharing violation")
	s.check(open.Close())

	on(testservers.SignedShare, "signing", "guest")
	s.Refused("file.list", args(`"path":"."`), "outgoing_failed", "smb.protection=none")
	on(testservers.SignedShare, "none", "guest")
	s.want("file.list", `"path":"."`, `"name":"Signed"`)

	s.check(os.Symlink(`msdfs:`+samba.Host+`\`+testservers.SignedShare, filepath.Join(s.root, s.folder, "link")))
	on(testservers.DFSShare, "signing", samba.User)
	s.Refused("file.read", args(`"path":"link/a"`), "file_failed", "DFS is not supported")
	s.Refused("file.write", args(`"path":"link/a","text":"x"`), "file_failed", "DFS is not supported")
}
