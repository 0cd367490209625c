package replica

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
)

// The test binary is also a member: with this variable set it is the one at the place that
// the variable names among the addresses, and writes until it is killed.
const (
	childPlace     = "REPLICA_TEST_PLACE"
	childAddresses = "REPLICA_TEST_ADDRESSES"
	childFolder    = "REPLICA_TEST_FOLDER"
)

func TestMain(m *testing.M) {
	if os.Getenv(childPlace) == "" {
		os.Exit(m.Run())
	}
	if err := writeForever(context.Background()); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func memberConfig(folder, place string) Config {
	return Config{ID: place, Folder: filepath.Join(folder, place), Dial: dial, Pace: testPace, leaderWait: testPatience, Log: slog.New(slog.DiscardHandler)}
}

// writeForever writes entries, and prints the subject of each once it is acknowledged.
func writeForever(ctx context.Context) error {
	place := os.Getenv(childPlace)
	cfg := memberConfig(os.Getenv(childFolder), place)
	var members raft.Configuration
	for i, a := range strings.Split(os.Getenv(childAddresses), ",") {
		members.Servers = append(members.Servers, raft.Server{ID: raft.ServerID(fmt.Sprint(i)), Address: raft.ServerAddress(a)})
		if fmt.Sprint(i) == place {
			l, err := new(net.ListenConfig).Listen(ctx, "tcp", a)
			if err != nil {
				return err
			}
			cfg.Listener = l
		}
	}
	s, err := Open(ctx, cfg)
	if err != nil {
		return err
	}
	if inst, err := s.acquire(); err == nil { // otherwise it already has its peers
		err := inst.raft.BootstrapCluster(members).Error()
		inst.release()
		if err != nil && !errors.Is(err, raft.ErrCantBootstrap) {
			return err
		}
	}
	go holdForever(ctx, s, place+" "+odb.NewID())
	for tick := time.Tick(40 * time.Millisecond); ; {
		if !testkit.In(testkit.Chaos) {
			<-tick
		}
		subject := odb.NewID()
		_, err := s.AppendAudit(ctx, []odb.AuditEntry{{Action: "write", Subject: subject, Node: place, Outcome: odb.AuditDone}})
		if err == nil {
			fmt.Println(subject)
		} else if odb.KindOf(err) != odb.Unavailable {
			return err
		}
	}
}

// fleet is a group whose members are processes, and what they had acknowledged.
type fleet struct {
	testing.TB
	folder    string
	addresses []string
	processes []*exec.Cmd
	readers   [3]sync.WaitGroup // of the output of each process

	mu    sync.Mutex
	acked []string
	held  []span
}

func (f *fleet) start(place int) {
	f.Helper()
	cmd := exec.CommandContext(f.Context(), os.Args[0])
	cmd.Env = append(os.Environ(), childPlace+"="+fmt.Sprint(place), childFolder+"="+f.folder, childAddresses+"="+strings.Join(f.addresses, ","))
	cmd.Stderr = os.Stderr
	out, err := cmd.StdoutPipe()
	must(f, err)
	must(f, cmd.Start())
	f.processes[place] = cmd
	f.readers[place].Go(func() {
		for lines := bufio.NewScanner(out); lines.Scan(); {
			f.mu.Lock()
			if s, ok := spanOf(lines.Text()); ok {
				f.held = append(f.held, s)
			} else {
				f.acked = append(f.acked, lines.Text())
			}
			f.mu.Unlock()
		}
	})
}

func (f *fleet) kill(place int) {
	f.Helper()
	must(f, f.processes[place].Process.Kill())
	f.readers[place].Wait()       // Cmd.Wait closes the pipe, which could truncate a line
	_ = f.processes[place].Wait() // it was killed
}

func (f *fleet) count() int {
	f.mu.Lock()
	defer f.mu.Unlock()
	return len(f.acked)
}

// awaitProgress waits until 10 more writes are acknowledged.
func (f *fleet) awaitProgress() {
	f.Helper()
	want := f.count() + 10
	testkit.Eventually(f, "more writes", func() bool { return f.count() >= want })
}

// TestKilledAndFrozen kills and freezes members at random while all of them write: every
// write that was acknowledged is there, and none is there twice. One lease never has two holders.
func TestKilledAndFrozen(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	f := &fleet{TB: t, folder: t.TempDir(), processes: make([]*exec.Cmd, 3)}
	for range f.processes {
		f.addresses = append(f.addresses, testkit.Address(t))
	}
	for i := range f.processes {
		f.start(i)
	}
	f.awaitProgress()
	testkit.Eventually(t, "a first holder of the lease", func() bool { return len(f.terms()) > 0 })
	rnd := testkit.Rand(t)
	end := time.Now()
	if testkit.In(testkit.Chaos) {
		end = end.Add(3 * time.Minute)
	}
	for round := 0; round < 3 || time.Now().Before(end); round++ {
		f.disturb(round%3, rnd.IntN(3))
	}
	testkit.Eventually(t, "another one to hold the lease", func() bool { return len(f.terms()) > 1 })
	for i := range f.processes {
		f.kill(i)
	}
	f.check()
	f.requireOneHolder()
}

// disturb does one of three things to the group and waits until it works again.
func (f *fleet) disturb(kind, place int) {
	f.Helper()
	switch kind {
	case 0:
		must(f, f.processes[place].Process.Signal(syscall.SIGSTOP))
		f.awaitProgress()
		must(f, f.processes[place].Process.Signal(syscall.SIGCONT))
	case 1:
		f.kill(place)
		f.awaitProgress()
		f.start(place)
	case 2: // a power cut
		for i := range f.processes {
			f.kill(i)
		}
		for i := range f.processes {
			f.start(i)
		}
	}
	f.awaitProgress()
}

func (f *fleet) check() {
	f.Helper()
	var all []*testNode
	for i, a := range f.addresses {
		b := &testNode{address: a, cfg: memberConfig(f.folder, fmt.Sprint(i))}
		b.open(f)
		all = append(all, b)
	}
	there := map[string]int{}
	for after := int64(0); ; {
		page, err := all[0].ReadAudit(f.Context(), after, 1000)
		must(f, err)
		if len(page) == 0 {
			break
		}
		for _, e := range page {
			there[e.Subject]++
			after = e.Seq
		}
	}
	for subject, n := range there {
		if n != 1 {
			f.Errorf("%s was written %d times", subject, n)
		}
	}
	for _, subject := range f.acked {
		if there[subject] == 0 {
			f.Errorf("%s was acknowledged and is lost", subject)
		}
	}
	f.Logf("%d writes were acknowledged", len(f.acked))
	requireSameRows(f, all)
}
