package python_test

import (
	"strings"
	"testing"

	"signalbox.internal/node/internal/runtime/engine/python"
)

func BenchmarkEcho(b *testing.B) {
	r := newRig(b, python.Config{}).deploy(source("a.py", "import signalbox\nsignalbox.service('echo')(lambda ctx, value: value)"))
	input := `{"text":"` + strings.Repeat("x", 1000) + `"}`
	r.must("echo", input)
	for b.Loop() {
		r.must("echo", input)
	}
}
