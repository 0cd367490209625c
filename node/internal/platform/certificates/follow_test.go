package certificates

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
)

// certbot's way: numbered files in a folder, links to them that are replaced one after
// the other, and a link that leads nowhere for a moment.
func TestRenewedByLinks(t *testing.T) {
	t.Parallel()
	ca, _ := authority(t)
	dir := t.TempDir()
	live := filepath.Join(dir, "live", "shop.example")
	old := testkit.Issue(t, ca, testkit.Wanted{Hosts: []string{"shop.example"}, From: time.Now().AddDate(0, -2, 0)})
	fresh := testkit.Issue(t, ca, testkit.Wanted{Hosts: []string{"shop.example"}})
	link := func(number, name, text string) {
		t.Helper()
		target := write(t, filepath.Join(dir, "archive", name+number+".pem"), text)
		if err := os.MkdirAll(live, 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.Remove(filepath.Join(live, name+".pem")); err != nil && number != "1" {
			t.Fatal(err)
		}
		if err := os.Symlink(target, filepath.Join(live, name+".pem")); err != nil {
			t.Fatal(err)
		}
	}
	write(t, filepath.Join(dir, "live", "README"), "This directory contains your keys")
	for _, name := range []string{"cert", "fullchain"} {
		link("1", name, old.Cert)
	}
	link("1", "privkey", old.PKCS)
	link("1", "chain", ca.Cert)
	var all []*Manager
	for name, cfg := range map[string]Config{
		"the pair":   {Cert: filepath.Join(live, "fullchain.pem"), Key: filepath.Join(live, "privkey.pem")},
		"the folder": {Folder: filepath.Join(dir, "live")},
	} {
		m := open(t, cfg)
		run(t, m)
		if got := gets(t, m, "shop.example", old); got != 0 {
			t.Fatalf("%s: at first the certificate is another one", name)
		}
		all = append(all, m)
	}
	link("2", "privkey", fresh.PKCS)
	link("2", "cert", fresh.Cert)
	link("2", "fullchain", fresh.Cert+ca.Cert)
	for _, m := range all {
		testkit.Eventually(t, "the new certificate is in force", func() bool { return gets(t, m, "shop.example", fresh) == 0 && len(m.Problems()) == 0 })
	}
}

// What is wrong leaves the old certificate in force and says so, until it is right.
func TestWrongFiles(t *testing.T) {
	t.Parallel()
	ca, _ := authority(t)
	dir := t.TempDir()
	old, next := testkit.Issue(t, ca, testkit.Wanted{Hosts: []string{"box.example"}}), testkit.Issue(t, ca, testkit.Wanted{Hosts: []string{"box.example"}})
	cert, key := write(t, filepath.Join(dir, "box.crt"), old.Cert), write(t, filepath.Join(dir, "box.key"), old.PKCS)
	m := open(t, Config{Cert: cert, Key: key})
	run(t, m)
	for _, tc := range []struct {
		name   string
		change func()
		want   string
	}{
		{"the certificate alone is new", func() { write(t, cert, next.Cert) }, "does not match the certificate for box.example"},
		{"half a key", func() { write(t, key, next.PKCS[:90]) }, "box.key: 1 of 1 PEM blocks"},
		{"no key", func() { _ = os.Remove(key) }, "no such file"},
	} {
		tc.change()
		testkit.Eventually(t, tc.name+" is a problem", func() bool {
			found := m.Problems()
			return len(found) == 1 && strings.Contains(found[0].Reason, tc.want)
		})
		if got := gets(t, m, "", old); got != 0 {
			t.Errorf("%s: the old certificate is not served any more", tc.name)
		}
	}
	write(t, key, next.PKCS)
	testkit.Eventually(t, "the new pair is in force", func() bool { return gets(t, m, "", next) == 0 && len(m.Problems()) == 0 })
}

// A folder takes whatever is put there, whole or piece by piece, and lets go what is
// taken away.
func TestFolder(t *testing.T) {
	t.Parallel()
	ca, _ := authority(t)
	dir := t.TempDir()
	one, two := testkit.Issue(t, ca, testkit.Wanted{Hosts: []string{"a.example"}}), testkit.Issue(t, ca, testkit.Wanted{Hosts: []string{"b.example"}})
	if _, err := New(Config{Folder: dir}); err == nil || !strings.Contains(err.Error(), "no certificate with a matching key was found in "+dir) {
		t.Errorf("an empty folder: %v", err)
	}
	if _, err := New(Config{Folder: filepath.Join(dir, "none")}); err == nil || !strings.Contains(err.Error(), "no such file") {
		t.Errorf("no folder: %v", err)
	}
	write(t, filepath.Join(dir, "a.crt"), one.Cert)
	write(t, filepath.Join(dir, "a.key"), one.PKCS)
	m := open(t, Config{Folder: dir})
	run(t, m)
	key := write(t, filepath.Join(dir, "b", "key.pem"), two.PKCS)
	testkit.Eventually(t, "a key without a certificate is told", func() bool {
		found := m.Problems()
		return len(found) == 1 && strings.Contains(found[0].Reason, "key.pem: no certificate matches the private key")
	})
	write(t, filepath.Join(dir, "b", "cert.pem"), two.Cert)
	testkit.Eventually(t, "the second is in force", func() bool { return gets(t, m, "b.example", one, two) == 1 && len(m.Problems()) == 0 })
	if got := gets(t, m, "else.example", one, two); got != 0 {
		t.Errorf("by default it is certificate %d, want the first by name", got)
	}
	if err := os.RemoveAll(filepath.Dir(key)); err != nil {
		t.Fatal(err)
	}
	testkit.Eventually(t, "the second is gone", func() bool { return gets(t, m, "b.example", one, two) == 0 })
}

// The end of a certificate is told a month before, unless a newer one takes its place.
func TestEnd(t *testing.T) {
	t.Parallel()
	ca, _ := authority(t)
	dir := t.TempDir()
	now := time.Now()
	one := testkit.Issue(t, ca, testkit.Wanted{Hosts: []string{"a.example"}, Until: now.AddDate(0, 0, 40)})
	write(t, filepath.Join(dir, "a.pem"), one.Cert+one.PKCS)
	m := open(t, Config{Folder: dir, Now: func() time.Time { return now }})
	for _, tc := range []struct {
		days              int
		warning, problems int
	}{{0, 0, 0}, {11, 1, 0}, {41, 0, 1}} {
		now = one.Leaf.NotAfter.AddDate(0, 0, tc.days-40)
		if w, p := m.Warnings(), m.Problems(); len(w) != tc.warning || len(p) != tc.problems {
			t.Errorf("after %d days: warnings %q, problems %v", tc.days, w.Texts(), p)
		}
	}
	next := testkit.Issue(t, ca, testkit.Wanted{Hosts: []string{"a.example", "b.example"}, Until: now.AddDate(1, 0, 0)})
	write(t, filepath.Join(dir, "next.pem"), next.Cert+next.PKCS)
	m.look()
	if w, p := m.Warnings(), m.Problems(); len(w) != 0 || len(p) != 0 {
		t.Errorf("replaced: warnings %q, problems %v", w.Texts(), p)
	}
}
