package testservers

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"testing"

	_ "github.com/go-sql-driver/mysql" // the driver by which readiness is asked

	"signalbox.internal/build/testkit"
)

// MySQL starts a MySQL server: the newest that build/setup.sh has brought, or the version
// that SIGNALBOX_TEST_MYSQL names. Who connects may use TLS or not, and what holds for
// [MariaDB] holds for it.
func MySQL(t testing.TB) *Server {
	t.Helper()
	integration(t)
	program := mysqlProgram(t)
	dir := folder(t, credential{})
	data := filepath.Join(dir, "data")
	if err := os.CopyFS(data, os.DirFS(mysqlTemplate(t, program))); err != nil {
		t.Fatal(err)
	}
	s := &Server{
		Host: "127.0.0.1", Port: testkit.Port(t), User: "signalbox", Password: "s3cret/my:word", Database: "signalbox",
		t: t, program: program, driver: "mysql", soft: syscall.SIGTERM, hard: syscall.SIGKILL,
	}
	s.dsn = fmt.Sprintf("%s:%s@tcp(%s:%d)/%s", s.User, s.Password, s.Host, s.Port, s.Database)
	first := filepath.Join(dir, "first.sql")
	writeFile(t, credential{}, first, fmt.Sprintf("CREATE DATABASE IF NOT EXISTS %[1]s CHARACTER SET utf8mb4;\n"+
		"CREATE USER IF NOT EXISTS %[2]s@'%%' IDENTIFIED BY '%[3]s';\nGRANT ALL ON `%[1]s%%`.* TO %[2]s@'%%';\n"+
		"CREATE USER IF NOT EXISTS root@'127.0.0.1';\nGRANT ALL ON *.* TO root@'127.0.0.1' WITH GRANT OPTION;\n", s.Database, s.User, s.Password))
	s.args = append(mysqlArgs(data), option("--port=", s.Port), "--bind-address=127.0.0.1", "--mysqlx=OFF", "--socket="+filepath.Join(dir, "s"),
		"--pid-file="+filepath.Join(dir, "pid"), "--init-file="+first, "--skip-name-resolve", "--tmpdir="+dir)
	t.Cleanup(s.Kill)
	s.Start()
	return s
}

// mysqlProgram finds the server in the folder .tools of the module.
func mysqlProgram(t testing.TB) string {
	t.Helper()
	dir, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	version := cmp.Or(os.Getenv("SIGNALBOX_TEST_MYSQL"), "*")
	for {
		found, err := filepath.Glob(filepath.Join(dir, ".tools", "mysql-server-"+version, "bin", "mysqld"))
		if err != nil {
			t.Fatal(err)
		}
		if len(found) > 0 {
			return slices.Max(found)
		}
		if dir == filepath.Dir(dir) {
			break
		}
		dir = filepath.Dir(dir)
	}
	testkit.Missing(t, "there is no MySQL in .tools; make test-integration installs it where micromamba is available")
	return ""
}

func mysqlArgs(data string) []string {
	args := []string{
		"--no-defaults", "--datadir=" + data, "--skip-log-bin", "--performance-schema=OFF",
		"--innodb-flush-method=nosync", "--innodb-flush-log-at-trx-commit=2", "--innodb-buffer-pool-size=16M", "--innodb-log-writer-threads=OFF",
	}
	if os.Geteuid() == 0 {
		args = append(args, "--user=root") // another might not reach the program's folder
	}
	return args
}

// mysqlTemplate returns the data folder of a new server, which takes it seconds to make: that
// is done once and kept beside the program.
func mysqlTemplate(t testing.TB, program string) string {
	t.Helper()
	home := filepath.Dir(filepath.Dir(program))
	template := filepath.Join(home, "data")
	if _, err := os.Stat(template); err == nil {
		return template
	}
	made, err := os.MkdirTemp(home, "new-")
	if err != nil {
		t.Fatal(err)
	}
	defer os.RemoveAll(made) //nolint:errcheck // the folder is empty by now, or a spare one
	data := filepath.Join(made, "data")
	setup(t, credential{}, made, program, append(mysqlArgs(data), "--initialize-insecure")...)
	if err := os.Rename(data, template); err != nil && !errors.Is(err, os.ErrExist) { // another process was faster
		t.Fatal(err)
	}
	return template
}
