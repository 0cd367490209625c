package diagnostics

import (
	"os"
	"runtime"
	"runtime/debug"
	"strings"
	"time"
)

// systemInfo describes the process and its host.
type systemInfo struct {
	Version    string            `json:"version"`
	Build      map[string]string `json:"build"`
	Go         string            `json:"go"`
	OS         string            `json:"os"`
	Kernel     string            `json:"kernel,omitempty"`
	Release    string            `json:"release,omitempty"`
	Arch       string            `json:"arch"`
	Processors int               `json:"processors"`
	GOMAXPROCS int               `json:"processors_used"`
	Time       time.Time         `json:"time"`
	Zone       string            `json:"zone"`
	Started    time.Time         `json:"started"`
	Goroutines int               `json:"goroutines"`
	HeapLimit  int64             `json:"heap_limit_bytes"`
	Disk       string            `json:"disk"`
	Memory     map[string]string `json:"memory,omitempty"`  // host memory
	Process    map[string]string `json:"process,omitempty"` // from /proc/self/status
	Limits     map[string]string `json:"cgroup,omitempty"`
	Settings   map[string]string `json:"settings"`
}

func (p *Process) systemInfo() systemInfo {
	now := time.Now()
	s := systemInfo{
		Version: p.Version, Build: map[string]string{}, Go: runtime.Version(), OS: runtime.GOOS, Arch: runtime.GOARCH,
		Processors: runtime.NumCPU(), GOMAXPROCS: runtime.GOMAXPROCS(0), Time: now.UTC(), Started: p.Started.UTC(), Goroutines: runtime.NumGoroutine(),
		HeapLimit: debug.SetMemoryLimit(-1), Disk: p.Disk(), Settings: map[string]string{},
		Kernel: readTrimmed("/proc/sys/kernel/osrelease"), Release: readKeyValues("/etc/os-release", "=", "PRETTY_NAME")["PRETTY_NAME"],
		Memory:  readKeyValues("/proc/meminfo", ":", "MemTotal", "MemAvailable", "SwapTotal", "SwapFree"),
		Process: readKeyValues("/proc/self/status", ":", "VmRSS", "VmHWM", "VmSwap", "Threads", "FDSize"),
		Limits:  map[string]string{},
	}
	s.Zone, _ = now.Zone()
	for _, o := range p.Settings {
		s.Settings[o.Key] = o.Value
	}
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, one := range info.Settings {
			s.Build[one.Key] = one.Value
		}
	}
	for _, name := range []string{"memory.max", "memory.current", "cpu.max"} {
		if text := readTrimmed("/sys/fs/cgroup/" + name); text != "" {
			s.Limits[name] = text
		}
	}
	return s
}

// readTrimmed returns a file's content without surrounding whitespace, or "" if it cannot be read.
func readTrimmed(path string) string {
	text, _ := os.ReadFile(path) // absent on some operating systems
	return strings.TrimSpace(string(text))
}

// readKeyValues reads a file whose lines consist of a key, the separator sep and a value. It returns
// the values of the given keys.
func readKeyValues(path, sep string, keys ...string) map[string]string {
	out := map[string]string{}
	for l := range strings.Lines(readTrimmed(path)) {
		name, value, _ := strings.Cut(l, sep)
		for _, n := range keys {
			if n == name {
				out[n] = strings.Trim(strings.TrimSpace(value), `"`)
			}
		}
	}
	return out
}
