package rolling

import (
	"bytes"
	"context"
	"errors"
	"io"
	"log/slog"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/platform/binstore"
	"signalbox.internal/node/internal/platform/binstore/binstoretest"
	"signalbox.internal/node/internal/runtime/drain"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/node/wire/upgradeapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/replica"
)

const (
	oldVersion  = "1.0.0"
	stepTimeout = time.Minute
)

// simCluster runs real coordinators, members and binary stores under testing/synctest. Only the ODB
// and the processes are simulated. A simulated binary contains its version and words that select
// its behavior, such as "2.0.0 crashes@b".
type simCluster struct {
	t       *testing.T
	signer  binstoretest.Signer
	members []*simMember

	mu     sync.Mutex
	marks  map[string]odb.Mark
	lease  odb.Lease
	events []string // such as "a serves 2.0.0"
	audit  []string
}

// simMember is a node or witness that restarts for every switch, as on Windows.
type simMember struct {
	*simCluster
	odb.Leases // for the methods that are not used
	name       string
	binaries   *binstore.Store
	work       drain.Tracker

	// Guarded by the cluster's mutex.
	upgrades *Upgrades
	path     string
	traits   []string // of the running binary, its version first
	restart  func()
	kill     func()
	dead     bool
}

func newSimCluster(t *testing.T, names ...string) *simCluster {
	t.Helper()
	c := &simCluster{t: t, signer: binstoretest.NewSigner(t), marks: map[string]odb.Mark{}}
	for _, name := range names {
		c.members = append(c.members, &simMember{simCluster: c, name: name, binaries: binstore.New(t.TempDir(), c.signer.PublicKey)})
	}
	for _, m := range c.members {
		m.start()
	}
	<-time.After(time.Second) // simulated time for the first reports
	c.mu.Lock()
	defer c.mu.Unlock()
	c.events = nil
	return c
}

func locked[T any](c *simCluster, f func() T) T {
	c.mu.Lock()
	defer c.mu.Unlock()
	return f()
}

func (c *simCluster) member(name string) *simMember {
	return c.members[slices.IndexFunc(c.members, func(m *simMember) bool { return m.name == name })]
}

func (m *simMember) isWitness() bool { return m.name == "w" }

func traitsOf(path string) []string {
	content, err := os.ReadFile(path)
	if err != nil {
		return []string{oldVersion}
	}
	return strings.Fields(string(content[binstoretest.HeaderSize:]))
}

func (m *simMember) has(traits []string, trait string) bool {
	return slices.Contains(traits, trait) || slices.Contains(traits, trait+"@"+m.name)
}

func (m *simMember) running() []string {
	return locked(m.simCluster, func() []string { return m.traits })
}

func (m *simMember) api() *Upgrades {
	return locked(m.simCluster, func() *Upgrades { return m.upgrades })
}

func (m *simMember) note(event string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.events = append(m.events, m.name+" "+event)
}

// start starts the member and its supervisor.
func (m *simMember) start() {
	ctx, cancel := context.WithCancel(context.Background())
	var done sync.WaitGroup
	kill := func() {
		locked(m.simCluster, func() bool { m.dead = true; return true }) // it cannot release its lease
		cancel()
		done.Wait()
	}
	m.mu.Lock()
	m.kill, m.dead = kill, false
	m.mu.Unlock()
	m.t.Cleanup(kill)
	done.Go(func() {
		for ctx.Err() == nil {
			m.runProcess(ctx)
		}
	})
}

func (m *simMember) runProcess(ctx context.Context) {
	ctx, restart := context.WithCancel(ctx)
	defer restart()
	log := slog.New(slog.DiscardHandler)
	path := m.binaries.Select("/installed", oldVersion, log)
	traits := traitsOf(path)
	if m.has(traits, "crashes") {
		return
	}
	m.mu.Lock()
	m.path, m.traits, m.restart = path, traits, restart
	m.mu.Unlock()
	var member *Member
	member = NewMember(MemberConfig{
		ID: m.name, Version: traits[0], Witness: m.isWitness(), Binaries: m.binaries, Process: m, Store: m, Fetch: m.fetch, Log: log,
		Work:     &m.work,
		Active:   func() bool { return ctx.Err() == nil },
		Problems: func(context.Context) map[string]string { return NodeProblems(m.inactive(), true, nil) },
		Announce: func(context.Context) error {
			m.note(map[bool]string{false: "announces", true: "announces on trial"}[member.OnTrial()])
			return nil
		},
	})
	if m.has(traits, "migrates") && !member.OnTrial() {
		m.note("migrates")
	}
	if member.Configured(m.inactive()) != nil {
		m.note("tests " + traits[0])
		return
	}
	m.note("serves " + traits[0])
	if m.isWitness() {
		_ = member.Run(ctx)
		return
	}
	u := NewUpgrades(UpgradesConfig{
		Node: m.name, Member: member, Store: m, Topology: m.topology, Witnesses: m.witnesses, Log: log,
		Audit: func(_, outcome, _, _ string) {
			locked(m.simCluster, func() bool { m.audit = append(m.audit, outcome); return true })
		},
	})
	locked(m.simCluster, func() bool { m.upgrades = u; return true })
	_ = u.Run(ctx)
}

// inactive always has a problem that is not the new binary's fault.
func (m *simMember) inactive() []odb.Problem {
	problems := []odb.Problem{{Kind: "channel", Name: "old", Reason: "it never worked"}}
	if m.has(m.running(), "unhealthy") {
		problems = append(problems, odb.Problem{Kind: "channel", Name: "orders", Reason: "it broke"})
	}
	return problems
}

func (m *simMember) Binary() string { return locked(m.simCluster, func() string { return m.path }) }

func (m *simMember) Switchable() error   { return nil }
func (m *simMember) SwitchError() string { return "" }

func (m *simMember) Inspect(_ context.Context, file string) (upgradeapi.Upgrade, error) {
	traits := traitsOf(file)
	found := upgradeapi.Upgrade{To: traits[0]}
	if m.has(traits, "migrates") {
		found.Migrations = []string{"later"}
	}
	if m.has(traits, "unfit") {
		return found, errors.New("it rejects the settings")
	}
	return found, nil
}

func (m *simMember) Switch(context.Context, string, time.Duration) error {
	locked(m.simCluster, func() func() { return m.restart })()
	return nil
}

func (m *simMember) fetch(_ context.Context, hash string, receive func(io.Reader) error) error {
	for _, other := range m.members {
		if content, err := os.ReadFile(other.binaries.Path(hash)); err == nil {
			return receive(bytes.NewReader(content))
		}
	}
	return errNoBinary
}

func (c *simCluster) topology(context.Context) (t nodeapi.Topology) {
	for _, m := range c.members {
		n := nodeapi.Node{Name: m.name, Started: time.Now()}
		if !m.isWitness() {
			if locked(c, func() bool { return m.dead }) {
				n.Started = time.Time{}
			}
			t.Nodes = append(t.Nodes, n)
		}
	}
	return t
}

func (c *simCluster) witnesses() (all []replica.Witness, _ error) {
	if slices.ContainsFunc(c.members, (*simMember).isWitness) {
		all = append(all, replica.Witness{ID: "w", Name: "w"})
	}
	return all, nil
}

func (c *simCluster) ListMembers(ctx context.Context) (all []odb.Member, _ error) {
	for _, n := range c.topology(ctx).Nodes {
		all = append(all, odb.Member{ID: n.Name, Name: n.Name})
	}
	return all, nil
}

// useODB calls f unless the member cannot reach the ODB.
func (m *simMember) useODB(f func() error) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.dead || m.has(m.traits, "isolated") {
		return odb.Errorf(odb.Unavailable, "use ODB", "", "it is unreachable")
	}
	return f()
}

func (m *simMember) Mark(_ context.Context, name string) (mark odb.Mark, err error) {
	err = m.useODB(func() error {
		if mark = m.marks[name]; mark.Value == "" {
			return odb.Errorf(odb.NotFound, "read mark", name, "not set")
		}
		return nil
	})
	return mark, err
}

func (m *simMember) SetMark(_ context.Context, name, value string) error {
	return m.useODB(func() error { m.marks[name] = odb.Mark{Value: value, At: time.Now()}; return nil })
}

func (m *simMember) ReadLease(context.Context, string) (l odb.Lease, err error) {
	err = m.useODB(func() error { l.Left = max(time.Until(m.lease.Expires), 0); return nil })
	return l, err
}

func (m *simMember) TakeLease(ctx context.Context, _, holder string, ttl time.Duration) (odb.Lease, error) {
	return m.RenewLease(ctx, odb.Lease{Holder: holder}, ttl)
}

func (m *simMember) RenewLease(_ context.Context, l odb.Lease, ttl time.Duration) (odb.Lease, error) {
	l.Expires, l.Left = time.Now().Add(ttl), ttl
	return l, m.useODB(func() error {
		if m.lease.Holder != l.Holder && time.Now().Before(m.lease.Expires) {
			return odb.Errorf(odb.Conflict, "take lease", "", "it is held")
		}
		m.lease = l
		return nil
	})
}

func (m *simMember) ReleaseLease(ctx context.Context, l odb.Lease) error {
	_, err := m.RenewLease(ctx, l, 0)
	return err
}

// upload uploads a simulated binary to node a.
func (c *simCluster) upload(platform, text string) (base.UpgradeBinary, error) {
	content := binstoretest.Executable(platform, text)
	return c.member("a").api().Upload(c.t.Context(), bytes.NewReader(content), -1, c.signer.Sign(content))
}

// begin starts an upgrade through node a.
func (c *simCluster) begin(text string) {
	c.t.Helper()
	b, err := c.upload(binstore.Platform, text)
	if err == nil {
		_, err = c.member("a").api().Begin(c.t.Context(), upgradeapi.BeginClusterUpgrade{Binaries: []string{b.SHA256}, TimeoutSeconds: int64(stepTimeout.Seconds())}, "ada")
	}
	if err != nil {
		c.t.Fatal(err)
	}
}

// await returns the upgrade's state once a condition holds.
func (c *simCluster) await(holds func(upgradeapi.ClusterUpgrade) bool) upgradeapi.ClusterUpgrade {
	c.t.Helper()
	var u upgradeState
	var head odb.Mark
	err := errors.New("no upgrade is stored")
	for deadline := time.Now().Add(10 * stepTimeout); ; {
		if now := locked(c, func() odb.Mark { return c.marks[upgradeRecord.Name()] }); now != head || err != nil { // decoding is expensive
			head = now
			u, _, err = loadUpgrade(c.t.Context(), &simMember{simCluster: c})
		}
		if err == nil && holds(u.ClusterUpgrade) {
			return u.ClusterUpgrade
		}
		if time.Now().After(deadline) {
			c.t.Fatalf("the upgrade is stuck: %+v (%v)", u, err)
		}
		<-time.After(lookEvery / 5) // simulated time
	}
}

func (c *simCluster) awaitStep(name, state string) {
	c.t.Helper()
	c.await(func(u upgradeapi.ClusterUpgrade) bool {
		return upgradeState{ClusterUpgrade: u}.instruction(name) == state
	})
}

// expectEnd waits for the end of the upgrade, and checks it and the version of each running member.
func (c *simCluster) expectEnd(state, reason, version string) {
	c.t.Helper()
	if u := c.await(upgradeapi.ClusterUpgrade.Over); u.State != state || !strings.Contains(u.Error, reason) {
		c.t.Errorf("the upgrade is %s (%s), want %s (%s)", u.State, u.Error, state, reason)
	}
	for _, m := range c.members {
		if got := m.running()[0]; got != version && !locked(c, func() bool { return m.dead }) {
			c.t.Errorf("%s runs %s, want %s", m.name, got, version)
		}
	}
}

// history returns the events that contain one of the words.
func (c *simCluster) history(words ...string) string {
	return strings.Join(slices.DeleteFunc(locked(c, func() []string { return slices.Clone(c.events) }), func(e string) bool {
		return !slices.ContainsFunc(words, func(w string) bool { return strings.Contains(e, w) })
	}), ", ")
}
