package rules_test

import (
	"fmt"
	"os"
	"testing"

	"signalbox.internal/build/testkit"
)

// TestMain changes to the repository's root, to which all paths in these tests are relative.
func TestMain(m *testing.M) {
	testkit.NeverCache()
	if err := os.Chdir("../.."); err != nil {
		fmt.Fprintln(os.Stderr, "change to the repository's root:", err)
		os.Exit(1)
	}
	os.Exit(m.Run())
}
