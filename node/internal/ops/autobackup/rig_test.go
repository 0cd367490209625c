package autobackup

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"maps"
	"path"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector/file"
	"signalbox.internal/node/internal/ops/backup"
	"signalbox.internal/node/wire/backupapi"
	"signalbox.internal/odb"
)

// memoryODB has marks and one lease. It follows the clock of a synctest bubble.
type memoryODB struct {
	odb.Store
	mu    sync.Mutex
	marks map[string]string
	lease odb.Lease
	snap  *odb.Snapshot
}

func (s *memoryODB) Load(context.Context) (*odb.Snapshot, error) { return s.snap, nil }

func (s *memoryODB) Mark(_ context.Context, name string) (odb.Mark, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.marks[name] == "" {
		return odb.Mark{}, odb.Errorf(odb.NotFound, "read mark", name, "not set")
	}
	return odb.Mark{Value: s.marks[name]}, nil
}

func (s *memoryODB) SetMark(_ context.Context, name, value string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(value) > 4000 {
		return odb.Errorf(odb.Invalid, "set mark", name, "too long")
	}
	s.marks[name] = value
	return nil
}

func (s *memoryODB) ReadLease(context.Context, string) (odb.Lease, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.lease.Left = max(0, time.Until(s.lease.Expires))
	return s.lease, nil
}

func (s *memoryODB) TakeLease(_ context.Context, name, holder string, ttl time.Duration) (odb.Lease, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if time.Until(s.lease.Expires) > 0 {
		return s.lease, odb.Errorf(odb.Conflict, "take lease", name, "held")
	}
	s.lease = odb.Lease{Name: name, Holder: holder, Term: s.lease.Term + 1, Expires: time.Now().Add(ttl), Left: ttl}
	return s.lease, nil
}

func (s *memoryODB) RenewLease(_ context.Context, l odb.Lease, ttl time.Duration) (odb.Lease, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if l.Term != s.lease.Term || time.Until(s.lease.Expires) <= 0 {
		return l, odb.Errorf(odb.Conflict, "renew lease", l.Name, "lost")
	}
	s.lease.Expires = time.Now().Add(ttl)
	return s.lease, nil
}

func (s *memoryODB) ReleaseLease(ctx context.Context, l odb.Lease) error {
	_, _ = s.RenewLease(ctx, l, 0) // a lost lease stays lost
	return nil
}

// faults are the ways in which a vault misbehaves.
type faults struct {
	store         func(content []byte) []byte // changes what is stored, without an error
	cutUpload     bool
	cutDownload   bool
	refuseDeletes bool
	hideNew       bool // listings omit the newest upload
	down          bool
}

// vault is a file system in memory.
type vault struct {
	file.System
	mu     sync.Mutex
	files  map[string][]byte
	newest string
	faults faults
}

var errDisconnected = errors.New("connection reset by peer")

func (v *vault) set(f faults) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.faults = f
}

func (v *vault) put(name string, content []byte) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.files[name] = content
}

func (v *vault) names() []string {
	v.mu.Lock()
	defer v.mu.Unlock()
	return slices.Sorted(maps.Keys(v.files))
}

func (v *vault) MakeFolder(context.Context, string) error { return nil }

func (v *vault) Stat(context.Context, string) (file.Info, error) { return file.Info{}, nil }

func (v *vault) List(_ context.Context, folder string) (all []file.Info, err error) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.faults.down {
		return nil, errDisconnected
	}
	for name, content := range v.files {
		if path.Dir(name) == folder && (!v.faults.hideNew || name != v.newest) {
			all = append(all, file.Info{Name: path.Base(name), Path: name, Size: int64(len(content))})
		}
	}
	return all, nil
}

func (v *vault) Create(_ context.Context, name string, body io.Reader) error {
	v.mu.Lock()
	f := v.faults
	v.mu.Unlock()
	if f.cutUpload {
		body = io.LimitReader(body, 10)
	}
	content, err := io.ReadAll(body)
	if f.store != nil {
		content = f.store(content)
	}
	if v.put(name, content); f.cutUpload {
		return errDisconnected
	}
	return err
}

func (v *vault) Rename(_ context.Context, from, to string) error {
	v.mu.Lock()
	defer v.mu.Unlock()
	if _, exists := v.files[to]; exists {
		return fs.ErrExist
	}
	v.files[to], v.newest = v.files[from], to
	delete(v.files, from)
	return nil
}

func (v *vault) Remove(_ context.Context, name string) error {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.faults.refuseDeletes {
		return fs.ErrPermission
	}
	delete(v.files, name)
	return nil
}

func (v *vault) Open(_ context.Context, name string) (file.Reader, error) {
	v.mu.Lock()
	defer v.mu.Unlock()
	content, exists := v.files[name]
	if !exists {
		return nil, fs.ErrNotExist
	}
	return openFile{content, v.faults.cutDownload}, nil
}

type openFile struct {
	content []byte
	cut     bool
}

func (f openFile) Close() error    { return nil }
func (f openFile) Info() file.Info { return file.Info{Size: int64(len(f.content))} }

func (f openFile) ReadAt(p []byte, offset int64) (int, error) {
	if f.cut && offset > 0 {
		return 0, errDisconnected
	}
	return bytes.NewReader(f.content).ReadAt(p[:min(len(p), 100)], offset)
}

// archiver writes backups in the real format, with a cheap key.
type archiver struct {
	writes, tests, recorded atomic.Int64

	duration   atomic.Int64 // of a write
	incomplete atomic.Bool
	nodeIsDown atomic.Bool
	testError  atomic.Pointer[error]
}

func (a *archiver) Write(ctx context.Context, passphrase, by string, w io.Writer) (backup.Summary, error) {
	a.writes.Add(1)
	manifest := backup.Manifest{Cluster: "test", CA: strings.Repeat("ab", 32), MadeAt: time.Now(), By: by, Names: []string{"odb"}}
	out, err := backup.NewWriter(w, backup.WriterConfig{Passphrase: passphrase, Manifest: manifest, WorkFactor: 1})
	if err != nil {
		return backup.Summary{}, err
	}
	select {
	case <-ctx.Done():
		return backup.Summary{}, ctx.Err()
	case <-time.After(time.Duration(a.duration.Load())): // on the bubble's clock
	}
	if err := out.Part("odb", func(w io.Writer) error { return json.NewEncoder(w).Encode(manifest) }); err != nil {
		return backup.Summary{}, err
	}
	sum, err := out.Close(7)
	if a.nodeIsDown.Load() {
		sum.OmittedDatabases = "the databases of node b are missing"
	}
	return sum, err
}

func (a *archiver) Verify(ctx context.Context, passphrase string, r io.Reader) (missing []odb.Package, err error) {
	if a.incomplete.Load() {
		missing = []odb.Package{{Name: "orders", Hash: strings.Repeat("cd", 32), Services: []string{"orders.accept"}}}
	}
	_, err = backup.Read(ctx, r, passphrase, func(string, io.Reader) error { return nil })
	return missing, err
}

func (a *archiver) TestRestore(ctx context.Context, passphrase string, r io.Reader, _ int64) error {
	a.tests.Add(1)
	if err := a.testError.Load(); err != nil {
		return *err
	}
	_, err := a.Verify(ctx, passphrase, r)
	return err
}

func (a *archiver) Record(context.Context, backup.Summary, int64) error {
	a.recorded.Add(1)
	return nil
}

func (*archiver) CleanUp() error { return nil }

type secrets struct{}

func (secrets) Open(_, _, _ string, secret odb.Secret) (string, error) { return secret.Ref(), nil }

// rig is a cluster with the schedule "nightly". Its clock starts at midnight on 1 January 2000.
type rig struct {
	t        *testing.T
	store    *memoryODB
	vault    *vault
	archiver *archiver
	def      odb.Definition
	nodes    []*testNode
	*testNode
}

type testNode struct {
	*Manager
	stopping atomic.Bool
	outvoted atomic.Bool
}

// inCluster runs a test on one node. fields are added to the schedule's spec.
func inCluster(t *testing.T, fields string, test func(r *rig)) {
	t.Helper()
	testkit.Bubble(t, func(t *testing.T) {
		r := &rig{t: t, store: &memoryODB{marks: map[string]string{}}, vault: &vault{files: map[string][]byte{}}, archiver: &archiver{}}
		r.def = odb.Definition{ID: odb.NewID(), Kind: kind, Name: "nightly"}
		r.define(fields)
		r.testNode = r.addNode("a")
		test(r)
	})
}

func (r *rig) check(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

// define stores the next version of the schedule.
func (r *rig) define(fields string) {
	r.t.Helper()
	r.def.Spec = json.RawMessage(`{"connection":"vault","passphrase":{"ref":"sealed:x"},` + fields + `}`)
	r.def.Version, r.def.Updated = r.def.Version+1, time.Now()
	snap, err := odb.NewSnapshot(r.def.Version, []odb.Definition{r.def})
	r.check(err)
	r.store.snap = snap
	for _, n := range r.nodes {
		n.Apply(r.t.Context(), snap)
	}
}

func (n *testNode) checkSource() error {
	if n.outvoted.Load() {
		return errors.New("outvoted")
	}
	return nil
}

func (r *rig) addNode(name string) *testNode {
	n := &testNode{}
	n.Manager = New(Config{
		Node: name, Cluster: strings.Repeat("c1", 32), Store: r.store, Archiver: r.archiver, CheckSource: n.checkSource, Secrets: secrets{},
		Files:  func(string) (file.System, func(), error) { return r.vault, func() {}, nil },
		Active: func() bool { return !n.stopping.Load() }, Audit: func(_, _, _, _ string) {}, Now: time.Now, Log: slog.New(slog.DiscardHandler),
	})
	n.freeMemory = func() {}
	n.Apply(r.t.Context(), r.store.snap)
	var running sync.WaitGroup
	running.Go(func() { _ = n.Run(r.t.Context()) })
	r.t.Cleanup(running.Wait)
	r.nodes = append(r.nodes, n)
	return n
}

// after lets time pass and returns the schedule's state.
func (r *rig) after(d time.Duration) backupapi.BackupSchedule {
	r.t.Helper()
	<-time.After(d) // on the bubble's clock
	synctest.Wait()
	all, err := r.List(r.t.Context())
	r.check(err)
	return all[0]
}

// run starts a backup manually and returns the state a second later.
func (r *rig) run() backupapi.BackupSchedule {
	r.t.Helper()
	_, err := r.Start(r.t.Context(), r.def.Name, "ada")
	r.check(err)
	return r.after(time.Second)
}

func (r *rig) wantFiles(want ...string) {
	r.t.Helper()
	if got := r.vault.names(); !slices.Equal(got, slices.Sorted(slices.Values(want))) {
		r.t.Fatalf("the destination has %q, want %q", got, want)
	}
}

func (r *rig) wantCounts(writes, tests int64) {
	r.t.Helper()
	if got, want := fmt.Sprint(r.archiver.writes.Load(), r.archiver.tests.Load()), fmt.Sprint(writes, tests); got != want {
		r.t.Fatalf("backups and test restores: %s, want %s", got, want)
	}
}
