package testservers

import (
	"fmt"
	"os"
	"os/user"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
)

// IMAPServer is a Dovecot server. Every user name has a mailbox, and logs in with Password, also
// as the access token of XOAUTH2.
type IMAPServer struct{ *FileServer }

const dovecotConfig = `base_dir = DIR/run
state_dir = DIR/state
log_path = /dev/stderr
protocols = imap
listen = 127.0.0.1
ssl = no
disable_plaintext_auth = no
auth_mechanisms = plain xoauth2
auth_failure_delay = 0
default_internal_user = %[1]s
default_internal_group = %[2]s
default_login_user = %[1]s
first_valid_uid = 1
mail_location = maildir:~/Maildir
mail_fsync = never
mail_max_userip_connections = 0
passdb {
  driver = static
  args = password=%[3]s nodelay=y
}
userdb {
  driver = static
  args = uid=%[1]s gid=%[2]s home=DIR/home/%%u
}
service anvil {
  chroot =
  unix_listener anvil-auth-penalty {
    mode = 0
  }
}
service imap {
  service_count = 0
}
service imap-login {
  chroot =
  service_count = 0
  inet_listener imap {
    port = %[4]d
  }
  inet_listener imaps {
    port = 0
  }
}
%[5]s
`

// Dovecot starts an IMAP server as an unprivileged user. The settings are further lines of its
// configuration; DIR in them stands for its folder, which contains the given files.
func Dovecot(t testing.TB, files map[string]string, settings ...string) *IMAPServer {
	t.Helper()
	s := newFileServer(t, "dovecot", "dovecot-imapd", "* OK")
	s.creds, s.Password = unprivileged(t, "nobody"), "open-sesame"
	for _, dir := range []string{s.dir, s.Root} {
		if err := s.creds.own(dir); err != nil {
			t.Fatal(err)
		}
	}
	for name, text := range files {
		writeFile(t, s.creds, filepath.Join(s.dir, name), text)
	}
	account, err := user.Lookup("nobody")
	if os.Geteuid() != 0 {
		account, err = user.LookupId(strconv.Itoa(os.Geteuid()))
	}
	if err != nil {
		t.Fatal(err)
	}
	group, err := user.LookupGroupId(account.Gid)
	if err != nil {
		t.Fatal(err)
	}
	conf := filepath.Join(s.dir, "dovecot.conf")
	text := fmt.Sprintf(dovecotConfig, account.Username, group.Name, s.Password, s.Port, strings.Join(settings, "\n"))
	writeFile(t, s.creds, conf, strings.ReplaceAll(text, "DIR", s.dir))
	s.args = []string{"-F", "-c", conf}
	s.Start()
	return &IMAPServer{s}
}
