package sqldb

import (
	"slices"
	"testing"
)

// A replica stores each package with an empty archive. If that counted as NULL, its checksum
// would differ from the one that replicas of other releases compute.
func TestChecksumOfEmptyBlob(t *testing.T) {
	t.Parallel()
	db := openDSN(t, "sqlite:"+newFile(t))
	_, err := db.write.db.ExecContext(t.Context(), `INSERT INTO odb_package (hash, name, engine, bytes, services, at_us, archive)
		VALUES ('h', 'p', 'go', 1, '[]', 1, X'')`)
	mustDo(t, err)
	want := TableSum{Table: packageTable, Rows: 1, SHA256: "23c0e6362571afe6c846340ba1c7e0e83400554241b39d4869e2722ccccc36f5"}
	if got := checksums(t, db); !slices.Contains(got, want) {
		t.Errorf("the checksums are %v, want one of them to be %v", got, want)
	}
}
