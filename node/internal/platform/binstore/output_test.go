package binstore

import (
	"strings"
	"testing"
)

func TestOutputExplainsFailure(t *testing.T) {
	noise := strings.Repeat("noise\n", maxOutput/5)
	for name, c := range map[string]struct{ output, prefix, suffix string }{
		"none":       {"\n", "failed", "failed"},
		"repetition": {"failed\n", "failed", "failed"},
		"end":        {noise + "last\t\x00\xffline\n", "failed; output: …", "noise | last line"},
		"crash":      {noise + "panic: boom\n\ngoroutine 1\n" + noise, "failed; output: panic: boom | goroutine 1 | noise", "…"},
		"no crash":   {"msg=panic: recovered\n" + noise + "end", "failed; output: …", "noise | end"},
		"secret":     {"password=" + strings.Repeat("x", 2*maxExcerpt) + " is wrong", "failed; output: password=••• is wrong", "wrong"},
	} {
		var o Output
		for text := c.output; text != ""; text = text[min(len(text), 1000):] {
			_, _ = o.Write([]byte(text[:min(len(text), 1000)]))
		}
		got := o.Explain("failed")
		if !strings.HasPrefix(got, c.prefix) || !strings.HasSuffix(got, c.suffix) || c.prefix == c.suffix && got != c.prefix {
			t.Errorf("%s: got %q, want %q … %q", name, got, c.prefix, c.suffix)
		}
		if len(got) > maxExcerpt+30 || len(o.text) > maxOutput {
			t.Errorf("%s: the reason has %d bytes, and %d are retained", name, len(got), len(o.text))
		}
	}
}
