package placement

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"time"

	"signalbox.internal/cluster"
	"signalbox.internal/node/config"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/node/internal/storage/link"
	"signalbox.internal/odb"
	"signalbox.internal/odb/hostfs"
	"signalbox.internal/odb/sqldb"
)

// sealedDSN is the additional data of a sealed DSN.
const sealedDSN = "odb\x00moved\x00dsn"

// Place is where a node's ODB is: what is set up, and where that has moved since.
type Place struct {
	Dir     string // the node's folder
	DSN     string // as the node is set up
	Keyring *security.Keyring
	Log     *slog.Logger
	// Group opens this node's replica of a group, where the nodes keep the ODB themselves.
	Group func(ctx context.Context, name string) (odb.Store, error)
	// Nodes are asked where the ODB is when it is away; nil: nobody is.
	Nodes *peer.Nodes
	// AsItIs reports whether no database may be changed to this program's tables now; nil: it may.
	AsItIs func() bool
	Clock  func() time.Time // of the node; nil: that of the system
}

// Open opens the ODB of a DSN and brings its tables up to date, if that may be.
func (p *Place) Open(ctx context.Context, dsn string) (odb.Store, error) {
	if d, err := odb.ParseDSN(dsn); err == nil && d.Kind == odb.Replicated {
		return p.Group(ctx, d.Group)
	}
	return p.database(ctx, dsn)
}

// database opens a database.
func (p *Place) database(ctx context.Context, dsn string) (*sqldb.DB, error) {
	return sqldb.Open(ctx, sqldb.Config{DSN: dsn, Log: p.Log, AsItIs: p.AsItIs, Clock: p.Clock})
}

// moves is what a node keeps of where its ODB has gone, since the mark is in the old
// database, which may be gone by the next start: by address without its password, the
// sealed DSN of where that one's ODB has gone.
type moves map[string]string

// seal is for [sqldb.CopyConfig].
func (p *Place) seal(dsn string) (string, error) {
	return p.Keyring.Seal([]byte(dsn), []byte(sealedDSN))
}

func (p *Place) unseal(text string) (string, error) {
	dsn, err := p.Keyring.Open(text, []byte(sealedDSN))
	if err != nil {
		return "", fmt.Errorf("decrypt the ODB address: %w; set odb in %s to the new address", err, config.FileName)
	}
	return string(dsn), nil
}

// address is what moves are kept by. It has no password, which may change.
func address(text string) string {
	dsn, err := odb.ParseDSN(text)
	if err != nil {
		return ""
	}
	dsn.Password, dsn.Options = "", nil
	return dsn.String()
}

func (p *Place) moves() moves {
	text, err := hostfs.ReadFile(filepath.Join(p.Dir, datadir.MovedODB))
	m := moves{}
	if errors.Is(err, fs.ErrNotExist) {
		return m
	}
	if err == nil {
		err = json.Unmarshal(text, &m)
	}
	if err != nil || m == nil {
		p.Log.Warn("cannot read new ODB location; using the configured database", "file", datadir.MovedODB, "error", err)
		return moves{}
	}
	return m
}

// Start returns the DSN to begin with: what is set up, unless that was moved away
// earlier and is not there any more to say so itself.
func (p *Place) Start(ctx context.Context) string {
	dsn := p.DSN
	known := p.moves()
	for range link.MaxMoves {
		sealed, moved := known[address(dsn)]
		if !moved {
			break
		}
		if there, away := p.there(ctx, dsn); there {
			if !away { // opened again: what is remembered of it is over
				delete(known, address(dsn))
				if err := p.keep(known); err != nil {
					p.Log.WarnContext(ctx, "cannot remove record of earlier ODB move", "error", err)
				}
			}
			break
		}
		next, err := p.unseal(sealed)
		if err != nil {
			p.Log.WarnContext(ctx, "cannot open the database that the ODB was moved to", "error", err)
			break
		}
		dsn = next
	}
	return dsn
}

// there reports whether a database still answers, and whether it says that its ODB
// has moved. A file that is gone must not be made anew: it would be an empty ODB.
func (p *Place) there(ctx context.Context, text string) (there, moved bool) {
	dsn, err := odb.ParseDSN(text)
	if err != nil {
		return false, false
	}
	if _, err := os.Stat(dsn.File); dsn.Kind == "sqlite" && err != nil {
		return false, false
	}
	if dsn.Kind == odb.Replicated {
		return false, false // who has left a group does not open its replica to ask
	}
	db, err := p.database(ctx, text)
	if err != nil {
		return false, false
	}
	defer func() { _ = db.Close() }() //nolint:contextcheck // it was only read
	mark := db.Marked(ctx)
	_, moved = errors.AsType[*odb.Moved](mark)
	return mark == nil || moved, moved
}

// follow opens the ODB where it has moved to, and puts a database into use.
func (p *Place) follow(ctx context.Context, m *odb.Moved) (odb.Store, string, error) {
	dsn, err := p.unseal(m.DSN)
	if err != nil {
		return nil, "", err
	}
	store, err := p.Open(ctx, dsn)
	if err != nil {
		return nil, "", err
	}
	if db, ok := store.(*sqldb.DB); ok {
		if err := db.Arrive(ctx, m.Copy); err != nil {
			return nil, "", errors.Join(err, db.Close()) //nolint:contextcheck // closing has no context
		}
	}
	return store, dsn, nil
}

// remember makes the next start begin at to: in the settings file when from is
// there, and beside it for a DSN that comes from elsewhere.
func (p *Place) remember(from, to string) error {
	settings, _, err := config.Load(p.Dir, nil, nil)
	if err == nil && settings.ODB == from {
		err = config.SetODB(p.Dir, to)
	}
	sealed, serr := p.seal(to)
	if serr != nil {
		return errors.Join(err, serr)
	}
	known := p.moves()
	delete(known, address(to)) // the ODB is back there
	known[address(from)] = sealed
	return errors.Join(err, p.keep(known))
}

func (p *Place) keep(known moves) error {
	text, err := json.MarshalIndent(known, "", "  ")
	if err != nil {
		return err
	}
	return cluster.WritePrivate(filepath.Join(p.Dir, datadir.MovedODB), append(text, '\n'))
}

// absolute makes the file of a sqlite DSN begin in the node's folder.
func (p *Place) absolute(dsn string) string {
	file, ok := strings.CutPrefix(dsn, "sqlite:")
	if !ok || file == "" || filepath.IsAbs(file) {
		return dsn
	}
	return "sqlite:" + filepath.Join(p.Dir, file)
}
