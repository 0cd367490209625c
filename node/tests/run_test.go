package tests_test

import (
	"path/filepath"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/config"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/odb/sqldb"
)

// A node whose traffic port has no good certificate ends before it begins any work.
func TestWrongCertificateBeginsNothing(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(testkit.DataDir(t), "node")
	_, err := nodetest.TryStart(t, nodetest.Options{Dir: dir, Settings: map[string]string{"traffic_tls_cert": "none.pem", "traffic_tls_key": "none.key"}})
	if err == nil || !strings.Contains(err.Error(), "traffic port certificate") {
		t.Fatalf("it ended with %v", err)
	}
	cfg, _, err := config.Load(dir, nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	db, err := sqldb.Open(t.Context(), sqldb.Config{DSN: cfg.ODB})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = db.Close() }()
	if rev, err := db.Revision(t.Context()); err != nil || rev != 0 {
		t.Errorf("the ODB is at revision %d (%v), as if the node had run", rev, err)
	}
}
