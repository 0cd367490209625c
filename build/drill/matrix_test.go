//go:build linux

package drill_test

import (
	"database/sql"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/nodetest"
)

// Retention, upgrade, rolling restart, backup and restore work on every kind of ODB and
// Redis, under all workloads and with tracing on. The integration tier runs one combination.
func TestOperations(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	for _, odb := range []string{"replicated", "postgres", "sqlite"} {
		for _, redis := range []string{"embedded", "tls"} {
			t.Run(odb+"-"+redis, func(t *testing.T) {
				if odb != "replicated" || redis != "embedded" {
					testkit.Needs(t, testkit.Chaos)
				}
				if isolated(t) {
					testOperations(t, odb, redis == "embedded")
				}
			})
		}
	}
}

func testOperations(t *testing.T, odb string, embedded bool) {
	network := nodetest.NewNet(t, 3)
	emptyODB := odbFactory(t, network, odb)
	var redisServer string
	if !embedded {
		redisServer = startRedis(t, network)
	}
	c := newCluster(t, network, builder.Binary(t), emptyODB())
	traces := newCollector(c)
	obsolete := c.createObsoleteData()
	resume := c.run(allWorkloads())
	operate := func(name string, guarantee *windows, run func()) {
		c.logf("%s", name)
		from := time.Now()
		run()
		*guarantee = append(*guarantee, window{from, time.Now()})
		c.awaitRecovery()
		traces.check()
	}
	if !embedded {
		operate("switch to the Redis server", &c.available, func() { c.switchRedis(redisServer) })
	}
	operate("retention", &c.available, func() { c.applyRetention(obsolete) })
	operate("upgrade", &c.available, func() {
		for _, n := range c.nodes {
			c.upgrade(n)
			await(t, "a healthy cluster", c.healthy)
		}
	})
	operate("rolling restart", &c.draining, c.rollingRestart)
	file, backedUp := filepath.Join(t.TempDir(), "cluster.sbx"), time.Now()
	operate("backup", &c.available, func() { must(t, c.command(c.nodes[1], "backup", "--to", file, "--no-verify")) })
	c.verify()

	c.logf("restore")
	c.stop(c.nodes...)
	c.restore(file, "--odb", emptyODB())
	lost := window{backedUp, time.Now()}
	c.odbLoss = append(c.odbLoss, lost)
	if embedded {
		c.kvLoss = append(c.kvLoss, lost)
	}
	resume()
	traces.check()
	c.verify()
}

// odbFactory returns a function that creates an empty ODB and returns the value for --odb.
func odbFactory(t *testing.T, network *nodetest.Net, kind string) func() string {
	switch kind {
	case "sqlite":
		return func() string { return "sqlite:" + filepath.Join(t.TempDir(), "odb.sqlite") }
	case "postgres", "mariadb":
		start, driver, scheme := testservers.Postgres, "pgx", "postgres"
		if kind == "mariadb" {
			start, driver, scheme = testservers.MariaDB, "mysql", "mysql"
		}
		server := start(t)
		host := fmt.Sprintf("%s:%d", network.ODB(), network.Forward(server.Address()))
		databases := 0
		return func() string {
			db, err := sql.Open(driver, server.DSN())
			must(t, err)
			defer db.Close()
			databases++
			name := fmt.Sprintf("signalbox%d", databases)
			_, err = db.ExecContext(t.Context(), "CREATE DATABASE "+name)
			must(t, err)
			return (&url.URL{Scheme: scheme, User: url.UserPassword(server.User, server.Password), Host: host, Path: name}).String()
		}
	}
	return func() string { return kind }
}

// startRedis starts a Redis server that requires TLS and a password, and returns its definition.
func startRedis(t *testing.T, network *nodetest.Net) string {
	ca := testkit.Issue(t, nil, testkit.Wanted{Subject: "drill CA", CA: true})
	leaf := testkit.Issue(t, ca, testkit.Wanted{Subject: "redis", Hosts: []string{network.ODB()}})
	pem := filepath.Join(t.TempDir(), "redis.pem")
	must(t, os.WriteFile(pem, []byte(leaf.Cert+leaf.PKCS), 0o600))
	server := testservers.Redis(t, "--port", "0", "--tls-port", "PORT", "--tls-cert-file", pem, "--tls-key-file", pem,
		"--tls-auth-clients", "no", "--requirepass", "drill-password")
	return fmt.Sprintf("kind: redis\nname: main\nspec: {addresses: [\"%s:%d\"], password: drill-password, encryption: tls, tls: {ca: %q}}\n",
		network.ODB(), network.Forward(server.Address()), ca.Cert)
}
