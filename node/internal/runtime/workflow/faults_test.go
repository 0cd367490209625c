package workflow

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/internal/traffic/topics"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/workflowapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

// faultyStore fails one write, before or after its commit. With crash, all later ones fail too.
type faultyStore struct {
	*sqldb.DB
	countdown    atomic.Int64
	written      atomic.Int64 // bytes
	after, crash bool
}

func (s *faultyStore) crashed() bool { return s.crash && s.countdown.Load() <= 0 }

func (s *faultyStore) ChangeWorkflowRuns(ctx context.Context, changes []odb.WorkflowChange) ([]bool, error) {
	for _, c := range changes {
		s.written.Add(int64(len(c.Run.Body) + len(slices.Concat(c.Events...))))
	}
	n := s.countdown.Add(-1)
	if n != 0 && !s.crashed() {
		return s.DB.ChangeWorkflowRuns(ctx, changes)
	}
	if n == 0 && s.after {
		s.DB.ChangeWorkflowRuns(ctx, changes)
	}
	return nil, errors.New("connection lost")
}

func (s *faultyStore) ReadWorkflowRun(ctx context.Context, key string) (odb.WorkflowHistory, error) {
	if s.crashed() {
		return odb.WorkflowHistory{}, errors.New("connection lost")
	}
	return s.DB.ReadWorkflowRun(ctx, key)
}

// saga is a workflow with two steps and a sleep, which then fails.
type saga struct{ service.Module }

func (saga) Hash() string                { return strings.Repeat("a", 64) }
func (saga) Services() []service.Service { return []service.Service{saga{}} }
func (saga) Spec() service.Spec          { return service.Spec{Name: "saga", Workflow: &service.WorkflowSpec{}} }

func (saga) Handle(ctx context.Context, c *service.Call) ([]byte, error) {
	if c.Channel != replayChannel {
		return c.Host(ctx, "workflow.start", fmt.Appendf(nil, `{"id":%s}`, c.Input))
	}
	var recorded struct{ History []any }
	text, err := c.Host(ctx, "workflow.history", nil)
	json.Unmarshal(text, &recorded)
	return fmt.Appendf(nil, `{"used":%d,%s}`, len(recorded.History), []string{
		`"steps":[{"name":"a","service":"reserve","undo":"release"}]`, `"sleep":"1ms"`,
		`"steps":[{"name":"b","service":"charge","undo":"refund"}]`, `"fail":{"code":"no","message":"no"}`,
	}[len(recorded.History)]), err
}

// ledger records the steps that took effect.
type ledger struct {
	sync.Mutex
	services []string
}

func (l *ledger) invoke(_ context.Context, c *service.Call) ([]byte, error) {
	l.Lock()
	defer l.Unlock()
	l.services = append(l.services, c.Service)
	return nil, nil
}

func (l *ledger) entries() []string {
	l.Lock()
	defer l.Unlock()
	return slices.Clone(l.services)
}

func startRunner(t *testing.T, store *faultyStore, l *ledger) (m *Runner, start func(id string) error, stop func()) {
	return startRunnerOf(t, store, l, saga{service.Compiled("saga")})
}

// startRunnerOf starts a runner for a module with the workflow saga.
func startRunnerOf(t *testing.T, store *faultyStore, l *ledger, module service.Module) (m *Runner, start func(id string) error, stop func()) {
	quiet := slog.New(slog.DiscardHandler)
	code := func(context.Context, string) (*service.Registry, error) {
		p, _ := service.Prepare(module)
		r := service.NewRegistry()
		return r, r.Switch([]service.Binding{{Name: "saga", From: p}})
	}
	services, _ := code(t.Context(), "")
	queues := topics.New(topics.Config{Node: "a", Store: store.DB, Leases: store.DB, Log: quiet})
	m = New(Config{
		Node: "a", Store: store, Queue: queues.Internal(QueueName, Partitions), Services: services, Invoke: l.invoke, Code: code,
		AcceptsWork: func() bool { return true }, Now: time.Now, Log: quiet,
	})
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() { queues.Run(ctx) })
	running.Go(func() { m.Run(ctx) })
	host, _ := service.NewHost(m.Operations())
	invoker := service.NewInvoker(service.Config{Registry: services, Host: host, Log: quiet})
	return m, func(id string) error {
		_, err := invoker.Invoke(ctx, &service.Call{Service: "saga", Input: encode(id)})
		return err
	}, func() { cancel(); running.Wait(); queues.Close() }
}

func TestFaultAtEveryWrite(t *testing.T) {
	db, err := sqldb.Open(t.Context(), sqldb.Config{DSN: "sqlite:" + filepath.Join(t.TempDir(), "odb.sqlite"), Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	const writes = 7
	for i := range 4 * writes {
		store, l := &faultyStore{DB: db, after: i&1 != 0, crash: i&2 != 0}, &ledger{}
		store.countdown.Store(int64(i/4 + 1))
		id := fmt.Sprintf("write %d, committed %t, crash %t", i/4+1, store.after, store.crash)
		m, start, stop := startRunner(t, store, l)
		start(id)
		testkit.Eventually(t, id, func() bool {
			// On a slow machine the sleep is over before it is stored, which saves the last write.
			r, _ := m.Show(t.Context(), "saga", id, content.Permission{})
			return store.countdown.Load() <= 0 || r.State == "failed" && i/4+1 == writes
		})
		store.countdown.CompareAndSwap(1, 0) // no later write is to fail
		if store.crash {
			stop()
			m, start, stop = startRunner(t, &faultyStore{DB: db}, l)
		}
		if err := start(id); err != nil {
			t.Fatal(err)
		}
		testkit.Eventually(t, id+": the run fails", func() bool {
			r, _ := m.Show(t.Context(), "saga", id, content.Permission{})
			if r.Reason == workflowapi.ParkedUnknown && store.crash {
				decision := workflowapi.RunRetry
				if slices.Contains(l.entries(), r.Pending[0].Service) {
					decision = workflowapi.RunSettle
				}
				m.Act(t.Context(), decision, "operator", workflowapi.WorkflowAction{Runs: []workflowapi.WorkflowRunRef{{Workflow: "saga", ID: id}}, Result: []byte("1")})
			}
			return r.State == "failed"
		})
		if stop(); !slices.Equal(l.entries(), []string{"reserve", "charge", "refund", "release"}) {
			t.Errorf("%s: got the effects %v, want each once", id, l.entries())
		}
	}
}
