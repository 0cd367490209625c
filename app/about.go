package app

import (
	"net/http"
	"os"
	"runtime"
	"time"
)

// About tells of the running program.
type About struct {
	Version  string    `json:"version"`
	Go       string    `json:"go" jsonschema:"Go version used for the build"`
	System   string    `json:"system" jsonschema:"operating system and architecture"`
	PID      int       `json:"pid"`
	Started  time.Time `json:"started"`
	RSSBytes int64     `json:"rss_bytes,omitempty" jsonschema:"resident memory of this process; absent if the system does not report it"`
	Heap     int64     `json:"heap_bytes" jsonschema:"size of the Go heap"`
	Dir      string    `json:"dir" jsonschema:"application data directory"`
	Clusters int       `json:"clusters" jsonschema:"number of saved clusters"`
}

func (a *App) about(*http.Request) (any, error) {
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return About{
		Version: a.cfg.Version, Go: runtime.Version(), System: runtime.GOOS + "/" + runtime.GOARCH, PID: os.Getpid(),
		Started: a.started, RSSBytes: residentBytes(), Heap: int64(m.HeapInuse), Dir: a.cfg.Dir, Clusters: len(a.list.all()), //nolint:gosec // a heap fits
	}, nil
}
