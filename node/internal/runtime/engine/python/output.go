package python

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"regexp"
	"strings"
)

const maxLine = 16 << 10

// output logs what a worker writes outside its calls, and retains the report of a fatal error.
// os/exec calls Write from one goroutine.
type output struct {
	log     *slog.Logger
	pending []byte
	last    string
	fatal   []string // the lines from "Fatal Python error" on, without other threads
	skip    bool
}

// Write implements [io.Writer].
func (o *output) Write(p []byte) (int, error) {
	for line := range bytes.Lines(p) {
		o.pending = append(o.pending, line...)
		if line[len(line)-1] == '\n' || len(o.pending) >= maxLine {
			o.flush()
		}
	}
	return len(p), nil
}

func (o *output) flush() {
	line := strings.TrimRight(string(o.pending), "\r\n")
	o.pending = o.pending[:0]
	switch {
	case line == "":
		return
	case strings.HasPrefix(line, "Fatal Python error") || strings.HasPrefix(line, "Windows fatal exception"):
		o.fatal, o.skip = []string{line}, false
	case o.fatal != nil && !strings.HasPrefix(line, " "):
		o.skip = !strings.HasPrefix(line, "Current thread")
	case o.fatal != nil && !o.skip && len(o.fatal) < 100:
		o.fatal = append(o.fatal, line)
	}
	o.last = line
	o.log.Info("Python worker output", "line", line)
}

// faultFrame matches a frame as the faulthandler module prints it.
var faultFrame = regexp.MustCompile(`^  File "(.+)", line (\d+) in (.+)$`)

// crash returns the package's frames in the thread that crashed, and the most relevant output.
func (o *output) crash(root string) (stack string, cause error) {
	if o.fatal == nil {
		if o.last != "" {
			cause = errors.New("last output: " + o.last)
		}
		return "", cause
	}
	var frames []string
	for _, line := range o.fatal {
		if m := faultFrame.FindStringSubmatch(line); m != nil {
			// Only the package's directory is compared, because faulthandler escapes non-ASCII paths.
			own := filepath.Join(filepath.Base(filepath.Dir(root)), filepath.Base(root)) + string(filepath.Separator)
			if _, file, ok := strings.Cut(m[1], own); ok {
				frames = append(frames, fmt.Sprintf("    at %s (%s:%s)", m[3], filepath.ToSlash(file), m[2]))
			}
		}
	}
	return strings.Join(frames, "\n"), errors.New(o.fatal[0])
}
