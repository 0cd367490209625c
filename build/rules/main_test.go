package rules_test

import (
	"fmt"
	"os"
	"testing"
)

// TestMain changes to the repository's root, to which all paths in these tests are relative.
func TestMain(m *testing.M) {
	if err := os.Chdir("../.."); err != nil {
		fmt.Fprintln(os.Stderr, "change to the repository's root:", err)
		os.Exit(1)
	}
	os.Exit(m.Run())
}
