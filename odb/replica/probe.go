package replica

import (
	"bufio"
	"errors"
	"io"
	"net"
	"net/http"
	"path/filepath"

	"github.com/hashicorp/raft"
	"github.com/ncruces/go-sqlite3"

	"signalbox.internal/odb/sqliteuri"
)

// StoredWitnesses returns the witnesses that the replica in a folder knows. It changes no data, and the replica may
// be running.
func StoredWitnesses(folder string) (all []Witness, err error) {
	db, err := sqlite3.OpenFlags(sqliteuri.Of(filepath.Join(folder, logFile), nil), sqlite3.OPEN_READONLY|sqlite3.OPEN_URI)
	if err != nil {
		return nil, err
	}
	log := &logStore{db: db, statements: map[string]*sqlite3.Stmt{}}
	defer func() { err = errors.Join(err, log.close()) }()
	snapshots, err := raft.NewFileSnapshotStore(folder, 1, io.Discard)
	if err != nil {
		return nil, err
	}
	servers, err := storedServers(log, snapshots)
	for _, x := range servers {
		if w, ok := WitnessAt(string(x.Address)); ok {
			all = append(all, w)
		}
	}
	return all, err
}

// LacksComparison reports whether the replica at the other end of a new connection responds, and does not know the
// comparison of replicas. Replicas report no version, and 8f45da4 is the first release that knows it.
func LacksComparison(conn net.Conn) bool {
	if _, err := io.WriteString(conn, string(connRequests)+"GET /checksums HTTP/1.0\r\n\r\n"); err != nil {
		return false
	}
	res, err := http.ReadResponse(bufio.NewReader(conn), nil)
	if err != nil {
		return false
	}
	defer res.Body.Close()
	return res.StatusCode == http.StatusNotFound // otherwise the method is not allowed
}
