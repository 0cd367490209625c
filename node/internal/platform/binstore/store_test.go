package binstore

import (
	"bytes"
	"crypto/rand"
	"io"
	"log/slog"
	"os"
	"runtime"
	"strings"
	"testing"

	"aead.dev/minisign"

	"signalbox.internal/node/internal/platform/binstore/binstoretest"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/internal/platform/diskspace"
)

func mustReceive(t *testing.T, s *Store, signer binstoretest.Signer, version string) Binary {
	t.Helper()
	content := binstoretest.Executable(Platform, version)
	b, err := s.Receive(bytes.NewReader(content), -1, signer.Sign(content))
	if err != nil {
		t.Fatal(err)
	}
	return Binary{SHA256: b.SHA256, Version: version}
}

func mustSave(t *testing.T, s *Store, state State) {
	t.Helper()
	if err := s.Save(state); err != nil {
		t.Fatal(err)
	}
}

func TestRejectedBinariesLeaveNothing(t *testing.T) {
	signer, stranger := binstoretest.NewSigner(t), binstoretest.NewSigner(t)
	good := binstoretest.Executable(Platform, "1.0.0")
	_, legacyKey, _ := minisign.GenerateKey(rand.Reader)
	for want, c := range map[string]struct {
		keys, signature string
		content         []byte
		size, free      int64
	}{
		"not a minisign signature":  {keys: signer.PublicKey, content: good},
		"which is not trusted":      {keys: signer.PublicKey, content: good, signature: stranger.Sign(good)},
		"legacy format":             {keys: signer.PublicKey, content: good, signature: string(minisign.Sign(legacyKey, good))},
		"altered":                   {keys: signer.PublicKey, content: good[:len(good)-1], signature: signer.Sign(good)},
		"not an executable":         {keys: signer.PublicKey, content: []byte("text"), signature: signer.Sign([]byte("text"))},
		"disabled":                  {keys: "none", content: good, signature: signer.Sign(good)},
		"no signing key is trusted": {content: good, signature: signer.Sign(good)},
		"need at least 108 MiB":     {keys: signer.PublicKey, content: good, signature: signer.Sign(good), size: 100 << 20, free: 107 << 20},
		"not enough disk space":     {keys: signer.PublicKey, content: good, signature: signer.Sign(good), size: -1, free: 8 << 20},
	} {
		s := New(t.TempDir(), c.keys)
		s.usage = func(string) diskspace.Usage { return diskspace.Usage{Free: c.free} }
		if _, err := s.Receive(bytes.NewReader(c.content), c.size, c.signature); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
		if left, _ := os.ReadDir(s.dir); len(left) > 0 {
			t.Errorf("%s: %v was left behind", want, left)
		}
	}
}

func TestSettingReplacesTheReleaseKey(t *testing.T) {
	release, own := binstoretest.NewSigner(t), binstoretest.NewSigner(t)
	releaseKey = release.PublicKey
	defer func() { releaseKey = "" }()
	dir := t.TempDir()
	b := mustReceive(t, New(dir, ""), release, "1.0.0")
	for _, keys := range []string{own.PublicKey, "none"} {
		if New(dir, keys).Verify(b.SHA256) == nil {
			t.Errorf("upgrade_keys = %s still trusts the release key", keys)
		}
	}
}

func TestReceiveStreams(t *testing.T) {
	signer := binstoretest.NewSigner(t)
	content := binstoretest.Executable(Platform, strings.Repeat("x", 16<<20))
	signature := signer.Sign(content)
	s := New(t.TempDir(), signer.PublicKey)
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	b, err := s.Receive(io.MultiReader(bytes.NewReader(content)), -1, signature)
	if err == nil {
		err = s.Verify(b.SHA256)
	}
	runtime.ReadMemStats(&after)
	if allocated := after.TotalAlloc - before.TotalAlloc; err != nil || allocated > 4<<20 {
		t.Errorf("receiving 16 MiB allocated %d bytes (%v)", allocated, err)
	}
}

func TestUploadReplacesOnlyUnusedBinaries(t *testing.T) {
	signer := binstoretest.NewSigner(t)
	s := New(t.TempDir(), signer.PublicKey)
	current := mustReceive(t, s, signer, "1.0.0")
	mustSave(t, s, State{Current: current})
	unused, latest := mustReceive(t, s, signer, "2.0.0"), mustReceive(t, s, signer, "3.0.0")
	for b, want := range map[Binary]bool{current: true, unused: false, latest: true} {
		if err := s.Verify(b.SHA256); (err == nil) != want {
			t.Errorf("%s: got %v, want stored = %v", b.Version, err, want)
		}
	}
}

func TestSelect(t *testing.T) {
	signer := binstoretest.NewSigner(t)
	dir := t.TempDir()
	s := New(dir, signer.PublicKey)
	state := State{Previous: mustReceive(t, s, signer, "2.0.0")}
	mustSave(t, s, state)
	state.Current = mustReceive(t, s, signer, "3.0.0")
	mustSave(t, s, state)
	next := mustReceive(t, s, signer, "4.0.0")
	expect := func(what, installed string, want ...Binary) {
		t.Helper()
		for i, b := range want {
			if got := s.HashAt(s.Select("/usr/bin/signalbox", installed, slog.New(slog.DiscardHandler))); got != b.SHA256 {
				t.Errorf("%s, start %d: got %q, want version %q", what, i+1, got, b.Version)
			}
		}
	}
	expect("installed is as new", "3.0.0", Binary{})
	expect("failing starts", "1.0.0", state.Current, state.Current, state.Current, state.Previous, state.Current)

	state.Attempt = Attempt{Phase: Trial, To: next}
	mustSave(t, s, state)
	expect("failing trial", "1.0.0", next, next, next, state.Current)
	if got, _ := s.State(); got.Attempt.Phase != Abandoned || !strings.Contains(got.Attempt.Error, "failed to start 3 times") {
		t.Errorf("the attempt is %+v", got.Attempt)
	}

	mustSave(t, s, state)
	unlock, err := datadir.Lock(dir)
	if err != nil {
		t.Fatal(err)
	}
	expect("already running", "1.0.0", Binary{})
	_ = unlock()
	for _, b := range []Binary{next, state.Current} {
		if err := os.WriteFile(s.Path(b.SHA256), binstoretest.Executable(Platform, "altered"), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	expect("altered binaries", "1.0.0", state.Previous)
	if os.Geteuid() == 0 && os.Chown(dir, 1, 1) == nil {
		expect("another owner", "1.0.0", Binary{})
	}
}

func TestPlatformOf(t *testing.T) {
	self, err := os.Open(os.Args[0])
	if err != nil {
		t.Fatal(err)
	}
	defer self.Close()
	if got, err := platformOf(self); got != Platform {
		t.Errorf("the test binary is for %q (%v)", got, err)
	}
	for _, want := range []string{"linux/arm64", "darwin/arm64", "windows/amd64"} {
		if got, err := platformOf(bytes.NewReader(binstoretest.Executable(want, ""))); got != want {
			t.Errorf("got %q (%v), want %s", got, err, want)
		}
	}
}

func FuzzUntrustedInput(f *testing.F) {
	signer := binstoretest.NewSigner(f)
	s := New(f.TempDir(), signer.PublicKey)
	f.Add(signer.Sign(nil), []byte("MZ"))
	f.Fuzz(func(t *testing.T, text string, content []byte) {
		_, _ = s.keyFor(text)
		_, _ = platformOf(bytes.NewReader(content))
		if _, err := s.Describe(text); err == nil {
			t.Errorf("an empty store has %q", text)
		}
	})
}
