package testservers

import (
	"fmt"
	"net"
	"os/user"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
)

// Mosquitto starts an MQTT broker that accepts anonymous clients. It retains its sessions across
// Stop and Start, but not across Kill. The settings are further lines of its configuration; DIR
// in them stands for its folder, which contains the given files. A file called passwords has
// lines of the form USER:PASSWORD, which are hashed.
func Mosquitto(t testing.TB, files map[string]string, settings ...string) *Server {
	t.Helper()
	program, dir := Program(t, "mosquitto", "mosquitto"), folder(t, credential{})
	for name, text := range files {
		writeFile(t, credential{}, filepath.Join(dir, name), text)
	}
	if _, ok := files["passwords"]; ok {
		setup(t, credential{}, dir, Program(t, "mosquitto_passwd", "mosquitto"), "-U", "passwords")
	}
	self, err := user.Current()
	if err != nil {
		t.Fatal(err)
	}
	conf := filepath.Join(dir, "mosquitto.conf")
	s := &Server{Host: "127.0.0.1", Port: testkit.Port(t), t: t, program: program, args: []string{"-c", conf}, soft: syscall.SIGTERM, hard: syscall.SIGKILL}
	writeFile(t, credential{}, conf, fmt.Sprintf(
		"user %s\npersistence true\npersistence_location %s/\nset_tcp_nodelay true\nlistener %d %s\nallow_anonymous true\n%s\n",
		self.Username, dir, s.Port, s.Host, strings.ReplaceAll(strings.Join(settings, "\n"), "DIR", dir)))
	s.ready = func() error {
		conn, err := (&net.Dialer{Timeout: time.Second}).Dial("tcp", s.Address()) //nolint:noctx // also used during cleanup
		if err == nil {
			err = conn.Close()
		}
		return err
	}
	t.Cleanup(s.Kill)
	s.Start()
	return s
}
