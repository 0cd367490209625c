package kittest

import (
	"testing"

	"signalbox.internal/node/nodetest"
)

var builder nodetest.Builder

// Binary returns the path of the signalbox binary, which is built at most once per test process.
// The package's TestMain must call [Main].
func Binary(tb testing.TB) string {
	tb.Helper()
	return builder.Binary(tb)
}

// Main runs a package's tests, and then deletes the binary that they built.
func Main(m *testing.M) {
	defer builder.Remove()
	m.Run()
}
