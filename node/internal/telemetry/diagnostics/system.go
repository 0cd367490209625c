package diagnostics

import (
	"os"
	"runtime"
	"runtime/debug"
	"strings"
	"time"
)

// system is what a process and its box are.
type system struct {
	Version    string            `json:"version"`
	Build      map[string]string `json:"build"`
	Go         string            `json:"go"`
	OS         string            `json:"os"`
	Kernel     string            `json:"kernel,omitempty"`
	Release    string            `json:"release,omitempty"`
	Arch       string            `json:"arch"`
	Processors int               `json:"processors"`
	Used       int               `json:"processors_used"`
	Time       time.Time         `json:"time"`
	Zone       string            `json:"zone"`
	Started    time.Time         `json:"started"`
	Goroutines int               `json:"goroutines"`
	HeapLimit  int64             `json:"heap_limit_bytes"`
	Disk       string            `json:"disk"`
	Memory     map[string]string `json:"memory,omitempty"`  // of the box
	Process    map[string]string `json:"process,omitempty"` // as the kernel sees it
	Limits     map[string]string `json:"cgroup,omitempty"`
	Settings   map[string]string `json:"settings"`
}

func (p *Process) system() system {
	now := time.Now()
	s := system{
		Version: p.Version, Build: map[string]string{}, Go: runtime.Version(), OS: runtime.GOOS, Arch: runtime.GOARCH,
		Processors: runtime.NumCPU(), Used: runtime.GOMAXPROCS(0), Time: now.UTC(), Started: p.Started.UTC(), Goroutines: runtime.NumGoroutine(),
		HeapLimit: debug.SetMemoryLimit(-1), Disk: p.Disk(), Settings: p.Settings,
		Kernel: line("/proc/sys/kernel/osrelease"), Release: table("/etc/os-release", "=", "PRETTY_NAME")["PRETTY_NAME"],
		Memory:  table("/proc/meminfo", ":", "MemTotal", "MemAvailable", "SwapTotal", "SwapFree"),
		Process: table("/proc/self/status", ":", "VmRSS", "VmHWM", "VmSwap", "Threads", "FDSize"),
		Limits:  map[string]string{},
	}
	s.Zone, _ = now.Zone()
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, one := range info.Settings {
			s.Build[one.Key] = one.Value
		}
	}
	for _, name := range []string{"memory.max", "memory.current", "cpu.max"} {
		if text := line("/sys/fs/cgroup/" + name); text != "" {
			s.Limits[name] = text
		}
	}
	return s
}

// line reads a file of one line; empty where there is none.
func line(path string) string {
	text, _ := os.ReadFile(path) // other systems have none
	return strings.TrimSpace(string(text))
}

// table reads some values of a file with a name and a value in each line.
func table(path, between string, names ...string) map[string]string {
	out := map[string]string{}
	for l := range strings.Lines(line(path)) {
		name, value, _ := strings.Cut(l, between)
		for _, n := range names {
			if n == name {
				out[n] = strings.Trim(strings.TrimSpace(value), `"`)
			}
		}
	}
	return out
}
