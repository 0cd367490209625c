package binstore

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"

	"aead.dev/minisign"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/internal/platform/diskspace"
	"signalbox.internal/odb"
	"signalbox.internal/odb/atomicfile"
	"signalbox.internal/odb/hostfs"
)

const (
	incomingDir   = "incoming" // the binary that is being received
	signatureFile = "signalbox.minisig"
	// chunkSize is how much of a binary is written between checks of the free disk space.
	chunkSize = 1 << 20
)

// Store holds the binaries in one data directory. It is safe for concurrent use.
type Store struct {
	dataDir, dir string
	keys         []minisign.PublicKey
	disabled     error // why no key is trusted
	usage        func(dir string) diskspace.Usage

	receiving sync.Mutex
}

// New returns the store in an absolute data directory. upgradeKeys is the value of that setting.
func New(dataDir, upgradeKeys string) *Store {
	s := &Store{dataDir: dataDir, dir: filepath.Join(dataDir, datadir.Upgrade), usage: diskspace.Of}
	s.keys, s.disabled = trustedKeys(upgradeKeys)
	return s
}

// Usable returns an error if this process may not run stored binaries.
func (s *Store) Usable() error {
	if s.disabled == nil && !isOwner(s.dataDir) { // its owner could otherwise run code as this user
		return errors.New("the process does not run as the owner of its data directory")
	}
	return s.disabled
}

func executableName() string {
	if runtime.GOOS == "windows" {
		return "signalbox.exe"
	}
	return "signalbox"
}

// Path returns where the binary with a hash is stored. Call [Store.Verify] before executing it.
func (s *Store) Path(hash string) string { return filepath.Join(s.dir, hash, executableName()) }

// HashAt returns the hash of the stored binary at a path, or "" if the path is outside the store.
func (s *Store) HashAt(path string) string {
	hash := filepath.Base(filepath.Dir(path))
	if !isHash(hash) || path != s.Path(hash) {
		return ""
	}
	return hash
}

func isHash(text string) bool {
	return len(text) == 2*sha256.Size && strings.Trim(text, "0123456789abcdef") == ""
}

// Receive streams a binary to disk, and stores it if its signature is valid. size is negative if it
// is unknown. The new binary replaces unused ones for the same platform. Errors about the binary are
// Invalid; too little disk space and a concurrent call are a Conflict.
func (s *Store) Receive(binary io.Reader, size int64, signature string) (base.UpgradeBinary, error) {
	key, err := s.keyFor(signature)
	if err != nil {
		return base.UpgradeBinary{}, invalid(err)
	}
	if !s.receiving.TryLock() {
		return base.UpgradeBinary{}, odb.Errorf(odb.Conflict, "store binary", "", "another binary is being received; try again when it is complete")
	}
	defer s.receiving.Unlock()
	incoming := filepath.Join(s.dir, incomingDir)
	if err := errors.Join(hostfs.RemoveAll(incoming), atomicfile.MkdirAll(incoming)); err != nil {
		return base.UpgradeBinary{}, unwritable(err)
	}
	defer hostfs.RemoveAll(incoming) //nolint:errcheck // the next call removes it
	hash := sha256.New()
	signed := minisign.NewReader(io.TeeReader(binary, hash))
	if err := s.write(filepath.Join(incoming, executableName()), signed, size); err != nil {
		return base.UpgradeBinary{}, err
	}
	if !signed.Verify(key, []byte(signature)) {
		return base.UpgradeBinary{}, invalid(errAltered)
	}
	if err := atomicfile.Write(filepath.Join(incoming, signatureFile), []byte(signature)); err != nil {
		return base.UpgradeBinary{}, unwritable(err)
	}
	return s.add(hex.EncodeToString(hash.Sum(nil)))
}

func invalid(err error) error { return odb.Errorf(odb.Invalid, "store binary", "", "%w", err) }

func unwritable(err error) error { return odb.Errorf(odb.Conflict, "store binary", "", "%w", err) }

// write copies a binary to a new executable file. It returns read errors unchanged.
func (s *Store) write(path string, binary io.Reader, size int64) error {
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o700) // an executable
	if err != nil {
		return unwritable(err)
	}
	defer file.Close() //nolint:errcheck // checked below
	buffer := make([]byte, 32<<10)
	for written := int64(0); ; {
		if err := s.checkSpace(max(size-written, chunkSize)); err != nil {
			return err
		}
		n, err := io.CopyBuffer(struct{ io.Writer }{file}, io.LimitReader(binary, chunkSize), buffer) // File.ReadFrom would ignore the buffer
		if written += n; written > base.MaxBinary {
			return invalid(fmt.Errorf("the binary exceeds %s", odb.Size(base.MaxBinary)))
		}
		if _, local := errors.AsType[*os.PathError](err); local {
			return unwritable(err)
		}
		if err != nil {
			return err
		}
		if n < chunkSize {
			break
		}
	}
	if err := errors.Join(file.Sync(), file.Close()); err != nil {
		return unwritable(err)
	}
	return nil
}

// checkSpace returns an error if writing more bytes would use the space that the ODB reserves.
func (s *Store) checkSpace(more int64) error {
	disk := s.usage(s.dataDir)
	reserve := min(max(disk.Total()/20, 8<<20), 256<<20)
	if disk.Total() == 0 || disk.Free >= more+reserve {
		return nil
	}
	const mib = 1 << 20
	return unwritable(fmt.Errorf("not enough disk space in %s: %d MiB are free, but the binary and the disk's reserve need at least %d MiB",
		s.dataDir, disk.Free/mib, (more+reserve+mib-1)/mib))
}

// add moves the verified incoming binary to its place.
func (s *Store) add(hash string) (base.UpgradeBinary, error) {
	incoming, place := filepath.Join(s.dir, incomingDir), filepath.Join(s.dir, hash)
	added, err := describe(incoming, hash)
	if err != nil {
		return added, invalid(err)
	}
	if s.Verify(hash) != nil { // an intact copy may be running
		err = errors.Join(hostfs.RemoveAll(place), atomicfile.Rename(incoming, place))
	} else {
		err = atomicfile.Rename(filepath.Join(incoming, signatureFile), filepath.Join(place, signatureFile))
	}
	if err != nil {
		return added, unwritable(err)
	}
	s.Prune(func(b base.UpgradeBinary) bool { return b.Platform == added.Platform && b.SHA256 != hash })
	return added, nil
}

// Describe returns a stored binary's description without verifying it, or NotFound.
func (s *Store) Describe(hash string) (base.UpgradeBinary, error) {
	if isHash(hash) {
		if b, err := describe(filepath.Join(s.dir, hash), hash); err == nil {
			return b, nil
		}
	}
	return base.UpgradeBinary{}, odb.Errorf(odb.NotFound, "find binary", "", "this node has no binary with the SHA-256 %.64q; upload it again", hash)
}

func describe(dir, hash string) (base.UpgradeBinary, error) {
	b := base.UpgradeBinary{SHA256: hash}
	signature, err := hostfs.ReadFile(filepath.Join(dir, signatureFile))
	if err != nil {
		return b, err
	}
	file, err := hostfs.Open(filepath.Join(dir, executableName()))
	if err != nil {
		return b, err
	}
	defer file.Close() //nolint:errcheck // only read
	info, err := file.Stat()
	if err != nil {
		return b, err
	}
	b.Size, b.Signature = info.Size(), string(signature)
	b.Platform, err = platformOf(file)
	return b, err
}

// Verify checks that a stored binary has its hash and is signed by a key that is trusted now.
func (s *Store) Verify(hash string) error {
	b, err := s.Describe(hash)
	if err != nil {
		return err
	}
	key, err := s.keyFor(b.Signature)
	if err != nil {
		return err
	}
	file, err := hostfs.Open(s.Path(hash))
	if err != nil {
		return err
	}
	defer file.Close() //nolint:errcheck // only read
	signed, actual := minisign.NewReader(file), sha256.New()
	if _, err := io.Copy(actual, signed); err != nil {
		return err
	}
	if hex.EncodeToString(actual.Sum(nil)) != hash || !signed.Verify(key, []byte(b.Signature)) {
		return errAltered
	}
	return nil
}

// Prune deletes the matching binaries, except those that the [State] refers to. It is best effort.
func (s *Store) Prune(matches func(base.UpgradeBinary) bool) {
	state, stateErr := s.State()
	entries, err := os.ReadDir(s.dir)
	if err != nil || stateErr != nil {
		return
	}
	used := []string{state.Current.SHA256, state.Previous.SHA256}
	if state.Attempt.Pending() {
		used = append(used, state.Attempt.To.SHA256, state.Attempt.From.SHA256)
	}
	for _, e := range entries {
		if b, err := s.Describe(e.Name()); err == nil && !slices.Contains(used, b.SHA256) && matches(b) {
			// If Windows cannot delete the binary now, the next call needs its signature to find it.
			if hostfs.Remove(s.Path(b.SHA256)) == nil {
				_ = hostfs.RemoveAll(filepath.Join(s.dir, b.SHA256))
			}
		}
	}
}
