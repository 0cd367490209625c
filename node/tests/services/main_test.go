package services_test

import (
	"testing"

	"signalbox.internal/node/tests/kittest"
)

func TestMain(m *testing.M) { kittest.Main(m) }
