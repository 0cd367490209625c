package binstore

import (
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"unicode"

	"signalbox.internal/node/internal/platform/redact"
	"signalbox.internal/odb/hostfs"
	"signalbox.internal/odb/textlimit"
)

const (
	// outputFile holds the output with which the binary of the latest attempt last failed.
	outputFile = "output"
	maxOutput  = 64 << 10 // bytes that an Output retains
	maxExcerpt = 600      // bytes
)

// crashHeader matches the first line of a crash report of the Go runtime.
var crashHeader = regexp.MustCompile(`(?m)^(panic: |fatal error: |SIG[A-Z]+: )`)

// Output retains the part of a process's standard error that explains a failure: the start of a
// crash report, or else the end. It is not safe for concurrent use.
type Output struct {
	Tee io.Writer // if set, receives all output; its errors are ignored

	text    []byte
	crashed bool
}

// Write implements io.Writer. It never fails.
func (o *Output) Write(b []byte) (int, error) {
	if o.Tee != nil {
		_, _ = o.Tee.Write(b)
	}
	const overlap = 32 // a header may span two writes
	from := max(0, len(o.text)-overlap)
	o.text = append(o.text, b...)
	if !o.crashed && crashHeader.Match(o.text[from:]) {
		if at := crashHeader.FindIndex(o.text); at != nil {
			o.text, o.crashed = o.text[at[0]:], true
		}
	}
	if excess := len(o.text) - maxOutput; excess > 0 && o.crashed {
		o.text = o.text[:maxOutput]
	} else if excess > 0 {
		o.text = o.text[excess:]
	}
	return len(b), nil
}

// String returns the retained output.
func (o *Output) String() string { return string(o.text) }

// Explain returns a failure reason followed by a short, redacted excerpt of the output in one line.
func (o *Output) Explain(why string) string {
	var lines []string
	for line := range strings.Lines(redact.Text(strings.ToValidUTF8(o.String(), ""))) {
		if words := strings.FieldsFunc(line, func(r rune) bool { return r == ' ' || !unicode.IsPrint(r) }); len(words) > 0 {
			lines = append(lines, strings.Join(words, " "))
		}
	}
	text := strings.Join(lines, " | ")
	switch {
	case strings.Contains(why, text):
		return why
	case o.crashed:
		text = textlimit.Bytes(text, maxExcerpt)
	case len(text) > maxExcerpt:
		text = textlimit.Ellipsis + textlimit.Suffix(text, maxExcerpt)
	}
	return why + "; output: " + text
}

// OpenOutput opens the file in which the binary of an attempt records why it fails.
func (s *Store) OpenOutput() (*os.File, error) {
	return os.OpenFile(filepath.Join(s.dir, outputFile), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
}

// SaveOutput replaces the recorded output, unless that is a crash report or the new one is empty. It
// is best effort.
func (s *Store) SaveOutput(o *Output) {
	if len(o.text) > 0 && !s.output().crashed {
		_ = os.WriteFile(filepath.Join(s.dir, outputFile), o.text, 0o600)
	}
}

// ClearOutput discards the recorded output. It is best effort.
func (s *Store) ClearOutput() {
	_ = hostfs.Retry(func() error { return os.Truncate(filepath.Join(s.dir, outputFile), 0) })
}

// Explain is [Output.Explain] for the recorded output.
func (s *Store) Explain(why string) string { return s.output().Explain(why) }

func (s *Store) output() *Output {
	var o Output
	if file, err := os.Open(filepath.Join(s.dir, outputFile)); err == nil {
		_, _ = io.Copy(&o, file) // a part is better than nothing
		_ = file.Close()
	}
	return &o
}
