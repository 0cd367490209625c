package resources

import (
	"bytes"
	"context"
	"math"
	"os"
	"runtime/debug"
	"strconv"
	"time"

	"github.com/KimMachineGun/automemlimit/memlimit"
)

// usualGCPercent lets the heap grow to nine times what is live between collections.
// A node's live heap is some ten megabytes and most of its memory is outside the
// Go heap (SQLite, the machines of services), so the usual 100 costs a third more
// processor time to save a few megabytes. A small box has no such megabytes.
const usualGCPercent = 800

// Memory is how a process shares out the memory that it may use, in bytes.
type Memory struct {
	Total       int64 // 0: not known, and nothing is bounded
	Heap        int64 // most of the Go heap
	Bodies      int64 // of the heap, for requests with a body
	Calls       int64 // for the virtual machines of services, outside of the heap
	Connections int   // most of the traffic port
	GCPercent   int
}

// NewMemory shares out the least of what the box has, what its control groups allow, and
// what a Go memory limit that the user has set (GOMEMLIMIT) leads to.
func NewMemory() Memory {
	total := int64(math.MaxInt64)
	for _, from := range []memlimit.Provider{memlimit.FromSystem, memlimit.FromCgroup} {
		if n, err := from(); err == nil && n > 0 && n < math.MaxInt64 {
			total = min(total, int64(n))
		}
	}
	if limit := debug.SetMemoryLimit(-1); limit < math.MaxInt64 {
		total = min(total, limit+limit/4)
	}
	if total == math.MaxInt64 {
		return Memory{GCPercent: usualGCPercent}
	}
	return shareMemory(total)
}

// shareMemory leaves a tenth of the whole free: the system counts buffers of files and
// connections, too.
func shareMemory(total int64) Memory {
	return Memory{
		Total: total, Heap: total / 20 * 13, Bodies: total / 16 * 5, Calls: total / 3,
		Connections: int(total / 4 / (32 << 10)), // an idle one takes some 20 kB
		GCPercent:   int(min(usualGCPercent, max(100, total>>20*100/256))),
	}
}

// Tune sets the garbage collector of this process for a node. Programs that run one node
// call it, each part unless the user has set it (GOGC, GOMEMLIMIT); tests do not.
func (m Memory) Tune(percent, limit bool) {
	if percent {
		debug.SetGCPercent(m.GCPercent)
	}
	if limit && m.Heap > 0 {
		debug.SetMemoryLimit(m.Heap)
	}
}

// State is how many bytes the embedded Redis may take of the Go heap; 0: not bounded.
func (m Memory) State() int64 { return m.Total / 16 }

// FreeStart returns the memory that a start used to the system. It does so half a second later, because esbuild
// retains each build for 250 ms.
func FreeStart() { time.AfterFunc(500*time.Millisecond, debug.FreeOSMemory) }

const lookAtMemory = 500 * time.Millisecond

// HeapTuner lets the Go heap have what the rest of the process leaves, and gives memory
// back when a rush is over.
type HeapTuner struct {
	Memory   Memory
	OwnLimit bool        // the heap's limit is the node's to set
	Busy     func() bool // requests are served now
}

// Run works until ctx ends.
func (t HeapTuner) Run(ctx context.Context) error {
	tick := time.NewTicker(lookAtMemory)
	defer tick.Stop()
	m, now := t.Memory, int64(0)
	policy := newReleasePolicy(m.Total, readUsage())
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
		used := readUsage()
		if next := m.heapBeside(residentMemory() - used.held); t.OwnLimit && m.Total > 0 && abs(next-now) > m.Total/50 {
			now = next
			debug.SetMemoryLimit(next)
		}
		if policy.due(used, t.Busy()) {
			releaseMemory()
			policy.released(readUsage())
		}
	}
}

// heapBeside is how large the heap may be when others in the process use so much.
func (m Memory) heapBeside(others int64) int64 {
	return max(m.Total/8, min(m.Heap, m.Total/10*9-others))
}

func abs(n int64) int64 { return max(n, -n) }

// residentMemory is how much memory of its own the process has in use, without files; 0
// where the system does not tell.
func residentMemory() int64 {
	text, err := os.ReadFile("/proc/self/statm")
	f := bytes.Fields(text)
	if err != nil || len(f) < 3 {
		return 0
	}
	resident, _ := strconv.ParseInt(string(f[1]), 10, 64) // the kernel writes numbers
	shared, _ := strconv.ParseInt(string(f[2]), 10, 64)
	return (resident - shared) * int64(os.Getpagesize())
}
