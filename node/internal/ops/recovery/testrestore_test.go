package recovery

import (
	"bytes"
	"errors"
	"io"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"signalbox.internal/cluster"
	"signalbox.internal/node/config"
	"signalbox.internal/node/internal/ops/autobackup"
	"signalbox.internal/node/internal/ops/backup"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/internal/platform/diskspace"
	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// newKeys creates the keys of a cluster, and returns them with its CA's fingerprint and a sealer.
func newKeys(t *testing.T) (keyFiles, string, *security.Sealer) {
	t.Helper()
	dir := t.TempDir()
	check(t, datadir.Make(dir))
	ca, err := cluster.OpenAuthority(filepath.Join(dir, datadir.Keys), "test")
	check(t, err)
	ring, err := security.OpenKeyring(filepath.Join(dir, datadir.SecretKeys))
	check(t, err)
	sealer, err := security.NewSealer(security.SealerConfig{Keyring: ring})
	check(t, err)
	keys, err := readKeyFiles(dir)
	check(t, err)
	return keys, ca.Fingerprint(), sealer
}

// dumpWithSecret returns the dump of an ODB at revision 1.
func dumpWithSecret(t *testing.T, sealer *security.Sealer) []byte {
	t.Helper()
	spec, err := odb.Decode("security", []byte(`{"type":"basic","username":"acme","password":"hunter2"}`))
	check(t, err)
	check(t, sealer.Seal("security", "partner", spec, nil))
	encoded, err := odb.Encode(spec)
	check(t, err)
	store, err := sqldb.Open(t.Context(), sqldb.Config{DSN: "sqlite:" + filepath.Join(t.TempDir(), "odb.sqlite"), Log: slog.New(slog.DiscardHandler)})
	check(t, err)
	_, err = store.Apply(t.Context(), odb.ChangeSet{
		Actor: odb.Actor{Name: "ada", Source: "cli"}, Changes: []odb.Change{{Op: odb.Create, Kind: "security", Name: "partner", Spec: encoded}},
	})
	check(t, err)
	var dump bytes.Buffer
	_, err = store.Dump(t.Context(), &dump, nil)
	check(t, errors.Join(err, store.Close()))
	return dump.Bytes()
}

func archive(t *testing.T, ca string, parts keyFiles) io.Reader {
	t.Helper()
	var file bytes.Buffer
	manifest := backup.Manifest{Cluster: "test", CA: ca, MadeAt: time.Now(), Names: slices.Sorted(maps.Keys(parts))}
	out, err := backup.NewWriter(&file, backup.WriterConfig{Passphrase: "p", Manifest: manifest, WorkFactor: 1})
	check(t, err)
	for _, name := range manifest.Names {
		check(t, out.Part(name, func(w io.Writer) error { _, err := w.Write(parts[name]); return err }))
	}
	_, err = out.Close(1)
	check(t, err)
	return &file
}

// Each of these files passes the verification that follows a write.
func TestTestRestoreFindsUnusableBackups(t *testing.T) {
	t.Parallel()
	intact, ca, sealer := newKeys(t)
	other, _, _ := newKeys(t)
	intact[partODB], intact[partSettings] = dumpWithSecret(t, sealer), []byte(`{"cluster":"test"}`)
	node := Running{Settings: config.Config{Dir: t.TempDir()}}
	for want, changed := range map[string]keyFiles{
		"": nil,
		"do not decrypt the secret /password of security/partner": {"secrets.keys": other["secrets.keys"]},
		"certificate authority":                                   {"ca.key": other["ca.key"]},
		"part odb":                                                {partODB: bytes.Replace(intact[partODB], []byte("acme"), []byte("acne"), 1)},
		"part kv":                                                 {partKV: []byte("this is no log of the embedded Redis")},
		"cannot restore the backup's part":                        {"unknown": []byte("x")},
	} {
		parts := maps.Clone(intact)
		maps.Copy(parts, changed)
		err := node.TestRestore(t.Context(), "p", archive(t, ca, parts), 1)
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
		if _, err := os.Stat(filepath.Join(node.Settings.Dir, datadir.RestoreTest)); !errors.Is(err, os.ErrNotExist) {
			t.Errorf("the temporary directory remains after %q: %v", want, err)
		}
	}
	if err := node.TestRestore(t.Context(), "p", archive(t, ca, intact), 1<<60); !errors.Is(err, autobackup.ErrNoSpace) {
		t.Errorf("a backup that is larger than the disk: %v, want ErrNoSpace", err)
	}
}

func TestTestRestoreLeavesTheReserve(t *testing.T) {
	t.Parallel()
	disk := diskspace.Usage{Used: 900 << 20, Free: 100 << 20} // 50 MiB are reserved
	if fits, exceeds := checkSpace(disk, 50<<20), checkSpace(disk, 51<<20); fits != nil || !errors.Is(exceeds, autobackup.ErrNoSpace) {
		t.Errorf("50 MiB: %v; 51 MiB: %v", fits, exceeds)
	}
}
