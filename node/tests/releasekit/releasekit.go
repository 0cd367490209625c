// Package releasekit gives the tests in build/released access to the few internal parts
// of a node that they need. Code outside node cannot import those parts directly.
package releasekit

import (
	"context"
	"net/http"
	"testing"
	"time"

	"signalbox.internal/node/internal/ops/backup"
	"signalbox.internal/node/internal/ops/demo"
	"signalbox.internal/node/internal/ops/recovery"
	"signalbox.internal/node/internal/platform/secondfactor"
	"signalbox.internal/node/internal/traffic/acme/acmetest"
)

// BackupFormat is the version of the backup format that this release writes.
const BackupFormat = backup.Format

// RestoreConfig describes a restore.
type RestoreConfig = recovery.RestoreConfig

// Restore creates a node's data directory from a backup.
func Restore(ctx context.Context, cfg RestoreConfig) error {
	_, err := recovery.Restore(ctx, cfg)
	return err
}

// NewPartner returns the partner API that the demo calls.
func NewPartner() http.Handler { return demo.NewPartner() }

// SecondFactorCode returns the TOTP code of a key at a time.
func SecondFactorCode(key []byte, at time.Time) string { return secondfactor.Code(key, at) }

// The paths at which a test CA registers accounts and accepts orders.
const (
	NewAccountPath = acmetest.NewAccountPath
	NewOrderPath   = acmetest.NewOrderPath
)

// CAConfig configures a test CA.
type CAConfig = acmetest.Config

// StartCA runs an ACME server until the test ends. The test must run in a network namespace.
func StartCA(tb testing.TB, cfg CAConfig) *acmetest.CA {
	tb.Helper()
	return acmetest.Start(tb, cfg)
}
