package workflow

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/singleflight"

	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

const (
	// replayChannel makes the SDKs run a workflow's function instead of starting a run.
	replayChannel = "workflow.replay"
	// codeIdle is how long an unused version stays loaded.
	codeIdle = 2 * time.Minute
)

// codeCache calls the versions of workflows that runs are pinned to, without access to other systems.
type codeCache struct {
	load      func(ctx context.Context, hash string) (*service.Registry, error)
	invoker   func() (*service.Invoker, error)
	histories sync.Map // by *service.Call
	loading   singleflight.Group

	mu       sync.Mutex
	versions map[string]*version // by hash
}

type version struct {
	registry *service.Registry
	used     time.Time
}

func newCodeCache(cfg Config) *codeCache {
	c := &codeCache{load: cfg.Code, versions: map[string]*version{}}
	c.invoker = sync.OnceValues(func() (*service.Invoker, error) {
		host, err := service.NewHost(map[string]service.Operation{"workflow.history": c.opHistory})
		if err != nil {
			return nil, err
		}
		return service.NewInvoker(service.Config{Host: host.Restricted(denyInReplay), Log: slog.New(slog.DiscardHandler)}), nil
	})
	return c
}

func denyInReplay(op string) error {
	group, _, _ := strings.Cut(op, ".")
	if op != "date.now" && op != "hl7.ack" && !slices.Contains([]string{"random", "invoke", "parallel", "respond", "track", "blob"}, group) {
		return nil
	}
	return service.Errorf(http.StatusInternalServerError, service.CodeOperation, "a workflow must be deterministic, so it cannot use %s; use a step, w.now or w.uuid", op)
}

func (c *codeCache) opHistory(_ context.Context, call *service.Call, _ json.RawMessage) (any, error) {
	history, _ := c.histories.Load(call)
	return history, nil
}

// call replays a run. A temporary error is Unavailable.
func (c *codeCache) call(ctx context.Context, r *run, hash string, history json.RawMessage) ([]byte, error) {
	invoker, err := c.invoker()
	if err != nil {
		return nil, err
	}
	registry, err := c.get(ctx, hash)
	if err != nil {
		return nil, fmt.Errorf("version %.12s cannot be loaded: %w", hash, err)
	}
	call := &service.Call{CID: r.CID, Service: r.Workflow, Channel: replayChannel, Input: r.input()}
	c.histories.Store(call, history)
	defer c.histories.Delete(call)
	out, err := invoker.With(registry).Invoke(ctx, call)
	if err == nil {
		return out, nil
	}
	fault := service.AsError(err).Fault()
	if fault.Code == service.CodeBusy {
		return nil, odb.Errorf(odb.Unavailable, "replay workflow", r.Workflow, "%w", err)
	}
	if fault.Place != "" {
		return nil, fmt.Errorf("the function failed at %s: %s", fault.Place, fault.Message)
	}
	return nil, fmt.Errorf("the function failed: %s", fault.Message)
}

func (c *codeCache) get(ctx context.Context, hash string) (*service.Registry, error) {
	if registry := c.loaded(hash); registry != nil {
		return registry, nil
	}
	_, err, _ := c.loading.Do(hash, func() (any, error) {
		if c.loaded(hash) != nil {
			return nil, nil
		}
		shared, cancel := context.WithTimeout(context.WithoutCancel(ctx), codeIdle)
		defer cancel()
		registry, err := c.load(shared, hash)
		if err == nil {
			c.mu.Lock()
			defer c.mu.Unlock()
			c.versions[hash] = &version{registry, time.Now()}
		}
		return nil, err
	})
	if err != nil {
		return nil, err
	}
	return c.get(ctx, hash)
}

func (c *codeCache) loaded(hash string) *service.Registry {
	c.mu.Lock()
	defer c.mu.Unlock()
	v := c.versions[hash]
	if v == nil {
		return nil
	}
	v.used = time.Now()
	return v.registry
}

// evict unloads the versions that have been unused for idle. Running calls are not affected.
func (c *codeCache) evict(idle time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for hash, v := range c.versions {
		if time.Since(v.used) >= idle {
			delete(c.versions, hash)
			v.registry.Close()
		}
	}
}
