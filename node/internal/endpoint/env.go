package endpoint

import (
	"cmp"
	"context"
	"log/slog"
	"net/http"
	"sync"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/odb"
)

// maxChecks is the number of compilations, tests and trials that run at a time. Further ones wait.
const maxChecks = 2

// EnvConfig has the parts of a node that most handlers use.
type EnvConfig struct {
	Node    string
	Store   odb.Store
	Running func() *odb.Snapshot                  // the node's active configuration; nil before the first
	Masker  interface{ Mask(text string) string } // hides secrets; nil hides nothing
	Log     *slog.Logger                          // nil means slog.Default()
	Now     func() time.Time                      // nil means time.Now
}

// Env is shared by all calls of a node. Any number of goroutines may use it.
type Env struct {
	EnvConfig
	checks chan struct{}

	mu     sync.Mutex
	loaded *odb.Snapshot // the newest configuration that was read from the ODB
}

// NewEnv returns an Env. It reads nothing yet.
func NewEnv(cfg EnvConfig) *Env {
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	cfg.Log = cmp.Or(cfg.Log, slog.Default()).With("component", "admin")
	return &Env{EnvConfig: cfg, checks: make(chan struct{}, maxChecks)}
}

// Mask hides the values of secrets in a text.
func (e *Env) Mask(text string) string {
	if e.Masker == nil {
		return text
	}
	return e.Masker.Mask(text)
}

// CheckSlot waits until a compilation, test or trial may start. The caller must call done.
func (e *Env) CheckSlot(ctx context.Context) (done func(), err error) {
	select {
	case e.checks <- struct{}{}:
		return func() { <-e.checks }, nil
	case <-ctx.Done():
		return nil, Reject(http.StatusServiceUnavailable, api.CodeUnavailable, "too many package checks are in progress on this node; retry later")
	}
}
