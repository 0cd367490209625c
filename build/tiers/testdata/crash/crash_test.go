// Package crash has a test binary that exits after an ordinary failure.
package crash

import (
	"os"
	"testing"
)

func TestFails(t *testing.T) { t.Error("wrong") }

func TestExits(t *testing.T) { os.Exit(3) }
