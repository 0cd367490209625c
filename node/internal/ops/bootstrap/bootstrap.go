package bootstrap

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"

	"signalbox.internal/cluster"
	"signalbox.internal/cluster/clock"
	"signalbox.internal/node/config"
	"signalbox.internal/node/internal/ops/recovery"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/node/internal/storage/raftgroup"
	"signalbox.internal/odb"
	"signalbox.internal/odb/shellword"
	"signalbox.internal/odb/sqldb"
)

// FirstAdmin is the account that a new cluster has.
const FirstAdmin = "admin"

// Config says what to make.
type Config struct {
	Dir    string            // the node's folder; made when it is missing, must be empty of a node
	Values map[string]string // settings to write to node.toml, by key
	Env    func(string) (string, bool)
	Log    *slog.Logger // nil means slog.Default()
	// PasswordHash is the first administrator's password; empty leaves the cluster unclaimed.
	PasswordHash string
}

// Init makes a new cluster with this node as its first: folder, settings file,
// certificate authority, key ring, ODB and the first administrator, whose bearer
// token it leaves in DIR/keys/admin.token. It refuses a folder that has a node.
func Init(ctx context.Context, cfg Config) error {
	dir, err := filepath.Abs(cfg.Dir)
	if err != nil {
		return fmt.Errorf("create node in %s: %w", cfg.Dir, err)
	}
	if config.Exists(dir) {
		return fmt.Errorf("create node in %s: the directory already contains a node; run it with: signalbox run --dir %s", dir, shellword.Quote(dir))
	}
	if err := datadir.Make(dir); err != nil {
		return err
	}
	if err := recovery.NoRestore(dir); err != nil {
		return err
	}
	release, err := datadir.Lock(dir)
	if err != nil {
		return err
	}
	defer func() { _ = release() }()
	settings, _, err := config.Load(dir, cfg.Env, cfg.Values)
	if err != nil {
		return err
	}
	if _, err := cluster.OpenAuthority(filepath.Join(dir, datadir.Keys), settings.Cluster); err != nil {
		return err
	}
	store, err := openODB(ctx, settings, cfg.Log)
	if err == nil {
		err = errors.Join(populate(ctx, settings, store, cfg.PasswordHash), store.Close()) //nolint:contextcheck // closing has no context
	}
	if err != nil {
		return fmt.Errorf("create node in %s: %w", dir, err)
	}
	if err := datadir.Remove(dir, datadir.LastGood); err != nil {
		return fmt.Errorf("create node in %s: %w", dir, err)
	}
	// The settings file comes last: it is what says that there is a node.
	return config.WriteTemplate(dir, cfg.Values)
}

// openODB opens the ODB of a node that does not run, and makes it where there is none.
func openODB(ctx context.Context, settings config.Config, log *slog.Logger) (odb.Store, error) {
	dsn, err := odb.ParseDSN(settings.ODB)
	if err != nil || dsn.Kind != odb.Replicated {
		return sqldb.Open(ctx, sqldb.Config{DSN: settings.ODB, Clock: clock.Now, Log: log})
	}
	id, err := cluster.OpenIdentity(filepath.Join(settings.Dir, datadir.Keys))
	if err != nil {
		return nil, err
	}
	return raftgroup.OpenOrBootstrap(ctx, settings.Dir, dsn.Group, id.ID(), log)
}

// populate creates the first administrator. The password is set last, because an
// interrupted Init cannot be repeated on a database that has one.
func populate(ctx context.Context, settings config.Config, store odb.Store, passwordHash string) error {
	if passwordHash == "" {
		return makeFirstAdmin(ctx, settings.Dir, settings, store)
	}
	accounts, err := store.ListAccounts(ctx)
	if err != nil {
		return err
	}
	if slices.ContainsFunc(accounts, func(a odb.Account) bool { return a.Password != "" }) {
		return odb.Errorf(odb.Conflict, "create cluster", settings.Cluster, "the database already belongs to a cluster; join that cluster, or use an empty database")
	}
	if err := makeFirstAdmin(ctx, settings.Dir, settings, store); err != nil {
		return err
	}
	_, err = store.ClaimAccount(context.WithoutCancel(ctx), FirstAdmin, passwordHash)
	return err
}

// makeFirstAdmin makes the first account and its token, unless an interrupted
// Init has done so.
func makeFirstAdmin(ctx context.Context, dir string, settings config.Config, store odb.Store) error {
	err := store.CreateAccount(ctx, odb.Account{Name: FirstAdmin, Role: odb.Admin})
	if err != nil && odb.KindOf(err) != odb.Conflict {
		return err
	}
	text, hash := security.NewToken()
	token := odb.Token{ID: odb.NewID(), Account: FirstAdmin, Role: odb.Admin, Note: "created with the node", Hash: hash}
	if err := store.CreateToken(ctx, token); err != nil {
		return err
	}
	_, err = store.AppendAudit(ctx, []odb.AuditEntry{{
		Node: settings.Name, Actor: "node " + settings.Name, Source: "init", Action: "init", Subject: "account/" + FirstAdmin,
		Outcome: odb.AuditDone, Detail: "created the account and the token " + token.ID,
	}})
	if err != nil {
		return err
	}
	return cluster.WritePrivate(filepath.Join(dir, datadir.AdminToken), []byte(text+"\n"))
}
