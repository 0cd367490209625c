package recovery

import (
	"context"
	"crypto/tls"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"

	"signalbox.internal/cluster"
	"signalbox.internal/node/internal/ops/autobackup"
	"signalbox.internal/node/internal/ops/backup"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/internal/platform/diskspace"
	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/node/internal/storage/kv"
	"signalbox.internal/odb"
	"signalbox.internal/odb/bytesize"
	"signalbox.internal/odb/hostfs"
	"signalbox.internal/odb/sqldb"
)

// restoreGrowth estimates the disk space of a test restore from the size of the backup's parts:
// the database with its indexes, and the same again for its write-ahead log.
const restoreGrowth = 3

// TestRestore implements autobackup.Archiver. It restores the ODB and ctx.kv into a temporary
// directory, and checks the keys in memory. It starts no node.
func (n Running) TestRestore(ctx context.Context, passphrase string, r io.Reader, unpacked int64) error {
	dir := filepath.Join(n.Settings.Dir, datadir.RestoreTest)
	if err := hostfs.RemoveAll(dir); err != nil {
		return err
	}
	if err := checkSpace(diskspace.Of(n.Settings.Dir), restoreGrowth*unpacked); err != nil {
		return err
	}
	t := testRestore{dir: dir, small: keyFiles{}, log: slog.New(slog.DiscardHandler)}
	if err := os.MkdirAll(t.dir, 0o700); err != nil {
		return err
	}
	return errors.Join(t.run(ctx, passphrase, r), hostfs.RemoveAll(dir))
}

// CleanUp implements autobackup.Archiver.
func (n Running) CleanUp() error {
	return errors.Join(
		hostfs.RemoveAll(filepath.Join(n.Settings.Dir, datadir.RestoreTest)),
		hostfs.RemoveAll(filepath.Join(n.Settings.Dir, datadir.BackupCopies)),
	)
}

// checkSpace fails if needed bytes would use the reserve of the ODB: 5% of the disk, between 8 and
// 256 MiB. A disk of unknown size passes.
func checkSpace(disk diskspace.Usage, needed int64) error {
	available := max(0, disk.Free-min(max(disk.Total()/20, 8<<20), 256<<20))
	if disk.Total() > 0 && needed > available {
		return fmt.Errorf("%w: it needs about %s in the data directory, and %s is free outside the reserve",
			autobackup.ErrNoSpace, bytesize.Rounded(needed, bytesize.GiB, " B"), bytesize.Rounded(available, bytesize.GiB, " B"))
	}
	return nil
}

// testRestore is one test restore.
type testRestore struct {
	dir   string
	log   *slog.Logger
	small keyFiles
	snap  *odb.Snapshot // of the restored ODB
}

func (t *testRestore) run(ctx context.Context, passphrase string, r io.Reader) error {
	sum, err := backup.Read(ctx, r, passphrase, func(name string, content io.Reader) (err error) {
		switch name {
		case partODB:
			return t.restoreODB(ctx, content)
		case partKV:
			return t.restoreKeyValues(ctx, content)
		case partDatabases:
			_, _, err = listDatabases(content)
			return err
		}
		t.small[name], err = readSmall(content)
		return err
	})
	if err != nil {
		return err
	}
	if err := checkParts(sum.Names); err != nil {
		return err
	}
	if _, err := readCarried(t.small[partSettings]); err != nil {
		return err
	}
	if t.snap.Revision() != sum.Revision {
		return fmt.Errorf("the restored ODB is at revision %d, but the backup has revision %d", t.snap.Revision(), sum.Revision)
	}
	return errors.Join(t.checkAuthority(sum.CA), t.checkSecrets())
}

func (t *testRestore) restoreODB(ctx context.Context, dump io.Reader) error {
	store, err := sqldb.Open(ctx, sqldb.Config{DSN: "sqlite:" + filepath.Join(t.dir, "odb.sqlite"), Log: t.log})
	if err != nil {
		return err
	}
	if _, err = store.Restore(ctx, dump, nil); err == nil {
		t.snap, err = store.Load(ctx)
	}
	return errors.Join(err, store.Close()) //nolint:contextcheck // closing has no context
}

// restoreKeyValues loads the part as the embedded Redis would at its start.
func (t *testRestore) restoreKeyValues(ctx context.Context, content io.Reader) error {
	path := filepath.Join(t.dir, "redis.log")
	f, err := os.OpenFile(path, os.O_CREATE|os.O_WRONLY|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	_, err = io.Copy(f, content)
	if err := errors.Join(err, f.Close()); err != nil {
		return err
	}
	return kv.ExportFile(ctx, path, t.log, io.Discard)
}

// checkAuthority checks that the backup has the CA certificate of its manifest, and its private key.
func (t *testRestore) checkAuthority(fingerprint string) error {
	for block, rest := pem.Decode(t.small["ca.key"]); block != nil; block, rest = pem.Decode(rest) { // several during a replacement of the CA
		if pair, err := tls.X509KeyPair(t.small["ca.crt"], pem.EncodeToMemory(block)); err == nil && cluster.Fingerprint(pair.Leaf) == fingerprint {
			return nil
		}
	}
	return errors.New("the certificate authority in the backup does not match its key or the manifest")
}

// checkSecrets decrypts the secrets of all definitions with the key ring in the backup.
func (t *testRestore) checkSecrets() error {
	ring, err := security.ParseKeyring(t.small["secrets.keys"])
	if err != nil {
		return err
	}
	sealer, err := security.NewSealer(security.SealerConfig{Keyring: ring})
	if err != nil {
		return err
	}
	for def := range t.snap.All() {
		spec, ok := odb.Find[odb.Spec](t.snap, def.Kind, def.Name)
		if !ok {
			continue
		}
		err := odb.EachSecret(spec, func(pointer string, secret *odb.Secret) error {
			if secret.IsZero() || secret.IsOutside() {
				return nil
			}
			if _, err := sealer.Open(def.Kind, def.Name, pointer, *secret); err != nil {
				return fmt.Errorf("the keys in the backup do not decrypt the secret %s of %s; enter that secret again", pointer, def.Key())
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}
