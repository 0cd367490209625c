package safekeeping

import (
	"errors"
	"io/fs"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/config"
	"signalbox.internal/node/recovery"
	"signalbox.internal/odb"
)

// restored is what restore tells scripts.
type restored struct {
	Dir      string    `json:"dir"`
	Node     string    `json:"node"`
	Cluster  string    `json:"cluster"`
	Revision int64     `json:"revision"`
	MadeAt   time.Time `json:"made_at"` // the backup
	ODB      string    `json:"odb"`     // file or host, without credentials
	Config   string    `json:"config"`  // path of the settings file
	CA       string    `json:"ca"`      // path of the CA's certificate
	CASHA256 string    `json:"ca_sha256"`

	Missing []client.MissingPackage `json:"missing,omitempty"` // code that the backup does not have

	KeyValues       bool   `json:"key_values"`                 // ctx.kv was restored
	FloatingAddress string `json:"floating_address,omitempty"` // of the old cluster; not set on this node
}

func newRestore(a *app) *cobra.Command {
	cmd := &cobra.Command{
		Use: "restore FILE", Short: "Make a node of a backup",
		Long: `Makes a node of a backup: its folder with the cluster's certificate authority, keys
and settings, and the database, which is a SQLite file in the folder unless --odb
names an empty database of any kind, or is replicated: then the nodes of the new
cluster keep it themselves. The folder must not have a node. Then "signalbox
run" starts it, and it serves the same: the same configuration with its history, the
same services, accounts, tokens, secrets and CA. It is a new node of that cluster.

ctx.kv is restored if the cluster used the embedded Redis. Operations that ctx.once
completed after the backup can run again. Lock fences jump ahead so that they keep
growing. floating_address is reported, but not set.

The whole file is checked before anything is made, and what the database holds is
compared with it in the end. When something fails, nothing is left; when it is
interrupted, type the same command again.

The old nodes and the restored one must not both run as the same cluster: each would
take changes and do work that the other knows nothing of. Stop the old ones for good
before you start this one. For a copy to try things on, cut it off from the systems
that it works with first.`,
		Example: `  signalbox restore cluster.sbx --dir /var/lib/signalbox
  signalbox restore cluster.sbx --dir ./box --odb postgres://signalbox:PASSWORD@db.example/signalbox
  signalbox restore cluster.sbx --dir ./copy --node copy1 --traffic :12000 --control :12001
  signalbox run --dir ./copy`,
		Args: command.Args(1, 1, "FILE"),
	}
	settings := command.AddSettings(cmd, "cluster", "name", "odb", "traffic", "control")
	phrase := a.addPassphrase(cmd)
	cmd.RunE = func(cmd *cobra.Command, given []string) error {
		secret, err := phrase.forOpening()
		if err != nil {
			return err
		}
		bar := a.startBar("Restored")
		done, err := recovery.Restore(cmd.Context(), recovery.RestoreConfig{
			File: given[0], Passphrase: secret, Dir: a.NodeDir(), Values: settings.Given(cmd), Env: a.Env.LookupEnv,
			Progress: bar.show, Log: command.NewLogger(a.Env.Stderr, "warn", "text"),
		})
		bar.end()
		if errors.Is(err, fs.ErrNotExist) && done.Config.Dir == "" {
			return command.Failf(command.ExitNotFound, "%w", err)
		}
		if err != nil {
			return fileFault(err)
		}
		a.HandOver(done.Config.Dir)
		return a.showRestored(done)
	}
	return cmd
}

func (a *app) showRestored(done recovery.Restored) error {
	r := restored{
		Dir: done.Config.Dir, Node: done.Config.Name, Cluster: done.Config.Cluster, Revision: done.Backup.Revision,
		MadeAt: done.Backup.MadeAt, Config: filepath.Join(done.Config.Dir, config.FileName), CA: done.CA, CASHA256: done.Backup.CA,
		Missing: client.NewMissing(done.Missing), KeyValues: done.KeyValues, FloatingAddress: done.FloatingAddress,
	}
	if dsn, err := odb.ParseDSN(done.Config.ODB); err == nil {
		r.ODB = dsn.Where()
	}
	return a.Show(r, func(o *screen.Screen) {
		o.Line("The cluster %s is restored as it was on %s, at revision %d.", screen.Clean(r.Cluster), screen.LocalTime(r.MadeAt), r.Revision)
		o.Line("")
		o.Facts(
			[2]string{"  Folder", r.Dir},
			[2]string{"  Node", r.Node},
			[2]string{"  Settings", r.Config},
			[2]string{"  Database", r.ODB},
			[2]string{"  CA certificate", r.CA},
			[2]string{"  CA", "sha256:" + r.CASHA256},
		)
		o.Line("")
		if len(r.Missing) > 0 {
			o.Line("The backup lacks code, and its services do not run: %s.", screen.Clean(odb.LostCode(done.Missing)))
			o.Line("Deploy them again, or use another backup.")
			o.Line("")
		}
		if done.TrafficTLS {
			o.Line("The traffic port had a certificate, which is not in a backup: set traffic_tls_cert")
			o.Line("and traffic_tls_key in the settings, or clients meet plain HTTP.")
			o.Line("")
		}
		r.showConsequences(o)
		o.Line("The old nodes and this one must not both run as the same cluster: stop those first.")
		o.Line("Start it:  %s", command.StartCommand(r.Dir))
	})
}

// showConsequences reports what a restore means for shared state and for clients.
func (r restored) showConsequences(o *screen.Screen) {
	if r.KeyValues {
		o.Line("ctx.kv has the values that it had at the time of the backup.")
	} else {
		o.Line("The backup has no ctx.kv data: the cluster used a Redis server, or an earlier release.")
	}
	o.Line("Operations that ctx.once completed after the backup can run again.")
	o.Line("Lock fences continue above those of the old cluster; store them as 64-bit integers.")
	o.Line("")
	if r.FloatingAddress != "" {
		o.Line("The old cluster had the floating address %s. To use it here, set", screen.Clean(r.FloatingAddress))
		o.Line("floating_address in the settings and run: signalbox config rights")
		o.Line("")
	}
}
