package pgp_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/platform/pgp"
	"signalbox.internal/node/internal/platform/pgp/pgptest"
)

func words(text string) []string { return strings.Fields(text) }

func at(day string) string { return "--faked-system-time " + day + "T120000! --ignore-time-conflict " }

func TestGnuPGInBothDirections(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	g := pgptest.New(t)
	g.Generate("us", "--passphrase", "pässword")
	g.Generate("third")
	g.Run("", words("--quick-generate-key bank rsa2048 sign,encr never")...)
	us, bank := parse(t, "us", "", g.Private("us", "--passphrase", "pässword"), "pässword"), parse(t, "bank", g.Public("bank"), "", "")
	both, verify := pgp.Policy{Decrypt: us, Verify: bank}, pgp.Policy{Verify: bank}
	large := strings.Repeat(orders, 5000)

	for _, options := range []string{
		"", "--armor", "-z 0", "--compress-algo zip", "--compress-algo bzip2", "--throw-keyids -r third", "-u third",
		"--cipher-algo 3DES", "--cipher-algo CAST5", "--cipher-algo AES128 --digest-algo SHA384",
	} {
		signer := wantContent(t, g.Run(large, words("-se -r =us -u bank "+options)...), both, large)
		if signer.Key != "bank" || signer.Fingerprint != g.Fingerprint("bank") || time.Since(signer.Time).Abs() > time.Hour {
			t.Errorf("%s: the signer is %+v", options, signer)
		}
	}
	wantContent(t, g.Run("", words("-se -r =us -u bank")...), both, "")
	wantContent(t, g.Run(orders, words("-se -r =us -u bank --textmode")...), both, strings.ReplaceAll(orders, "\n", "\r\n"))
	wantContent(t, g.Run(orders, words("-se -r =us -u third")...), pgp.Policy{Decrypt: us}, orders)
	for _, options := range []string{"--sign", "--sign --armor", "--clearsign"} {
		wantContent(t, g.Run(orders, words("-u bank "+options)...), verify, orders)
	}
	for _, options := range []string{"", "--armor", "--textmode"} {
		signature := g.Run(orders, words("-u bank --detach-sign "+options)...)
		_, err := pgp.VerifyDetached(t.Context(), strings.NewReader(orders), section(signature), bank, time.Now())
		must(t, err)
		_, err = pgp.VerifyDetached(t.Context(), strings.NewReader(orders+" x"), section(signature), bank, time.Now())
		wantError(t, err, pgp.CodeSignature, "does not match")
	}
	wantRejected(t, g.Run(orders, words("-e -r =us --rfc2440 --cipher-algo CAST5")...), both, pgp.CodeUnprotected, "no integrity protection")
	wantRejected(t, g.Run(orders, words("-c --passphrase secret --s2k-count 65536")...), both, pgp.CodeRecipient, "with a password")
	wantRejected(t, g.Run(orders, words("-e -r bank")...), pgp.Policy{Decrypt: bank}, pgp.CodeKey, "no private key")

	status := filepath.Join(g.Home, "status")
	check := func(input string, args ...string) string {
		out := g.Run(input, append([]string{"--status-file", status}, args...)...)
		if report, _ := os.ReadFile(status); !strings.Contains(string(report), "GOODSIG") {
			t.Errorf("GnuPG reports %s", report)
		}
		return out
	}
	for _, o := range []pgp.Output{{To: bank}, {To: bank, Armor: true, Compress: true}, {Mode: pgp.Inline}, {Mode: pgp.Inline, Armor: true}, {Mode: pgp.Clear}} {
		o.Signer, o.Name = &us[0], strings.Repeat("ä", 200)
		if got := check(write(t, large, o), "--decrypt"); got != large {
			t.Errorf("%+v: GnuPG read %d bytes, want %d", o, len(got), len(large))
		}
	}
	for _, armor := range []bool{false, true} {
		path := filepath.Join(g.Home, "orders.sig")
		must(t, os.WriteFile(path, []byte(write(t, orders, pgp.Output{Signer: &us[0], Mode: pgp.Detached, Armor: armor})), 0o600))
		check(orders, "--verify", path, "-")
	}
}

func TestExpiryRevocationAndRotation(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	g := pgptest.New(t)
	g.Run("", words(at("20200101")+"--quick-generate-key old future-default default 2021-01-01")...)
	oldID, newID := g.Fingerprint("old"), g.Generate("new")
	byOld, forOld := g.Run(orders, words(at("20200601")+"-s -u old")...), g.Run(orders, words(at("20200601")+"-e -r old")...)
	byNew, expiredKey := g.Run(orders, words("-s -u new")...), g.Public("old")

	expired := parse(t, "old", "", g.Private("old"), "")
	wantRejected(t, byOld, pgp.Policy{Verify: expired}, pgp.CodeSignature, "expired on 2021-01-01")
	wantContent(t, forOld, pgp.Policy{Decrypt: expired}, orders)
	wantError(t, pgp.Policy{Decrypt: expired, Verify: expired, Now: time.Now()}.Check(), pgp.CodeKey, "cannot verify: the key")
	for _, o := range []pgp.Output{{To: expired}, {Signer: &expired[0]}} {
		_, err := tryWrite(t, orders, o)
		wantError(t, err, pgp.CodeKey, "expired on 2021-01-01")
	}

	// One definition with both keys decrypts with either, and writes with the valid one.
	rotating, current := parse(t, "both", "", g.Private("old")+g.Private("new"), ""), parse(t, "new", "", g.Private("new"), "")
	wantContent(t, forOld, pgp.Policy{Decrypt: rotating}, orders)
	wantContent(t, forOld, pgp.Policy{Decrypt: slices.Concat(current, expired)}, orders)
	must(t, pgp.Policy{Decrypt: expired, Verify: rotating, Now: time.Now()}.Check())
	message := write(t, orders, pgp.Output{To: rotating, Signer: &rotating[0]})
	if signer := wantContent(t, message, pgp.Policy{Decrypt: current, Verify: slices.Concat(expired, current)}, orders); signer.Key != "new" {
		t.Errorf("the signer is %+v", signer)
	}
	wantRejected(t, message, pgp.Policy{Decrypt: expired}, pgp.CodeRecipient, "not for old")

	// A renewal covers earlier signatures.
	g.Run("", "--quick-set-expire", oldID, "never")
	wantContent(t, byOld, pgp.Policy{Verify: parse(t, "old", expiredKey+g.Public("old"), "", "")}, orders)
	renewed := pgp.Policy{Verify: parse(t, "old", g.Public("old"), "", "")}
	wantContent(t, byOld, renewed, orders)
	wantContent(t, g.Run(orders, words(at("20500101")+"-s -u old")...), renewed, orders)
	wantRejected(t, g.Run(orders, words(at("20200601")+"-s -u old --default-sig-expire 1d")...), renewed, pgp.CodeSignature, "signature has expired")
	wantRejected(t, g.Run(orders, words("-s -u old --sig-notation !a@example.com=1")...), renewed, pgp.CodeSignature, "critical notation")

	// A signing subkey works without the private primary key, until it is revoked.
	g.Run("", "--quick-add-key", newID, "ed25519", "sign")
	bySubkey, subkeys := g.Run(orders, words("-s -u new")...), parse(t, "new", "", g.Run("", "--armor", "--export-secret-subkeys", newID), "")
	if signer := wantContent(t, bySubkey, pgp.Policy{Verify: subkeys}, orders); signer.Fingerprint != newID {
		t.Errorf("the signer is %+v, want the primary key %s", signer, newID)
	}
	g.Run(write(t, orders, pgp.Output{To: subkeys, Signer: &subkeys[0]}), "--decrypt")
	g.Run("key 2\nrevkey\ny\n2\n\ny\nsave\n", "--command-fd", "0", "--edit-key", newID)
	withoutSubkey := parse(t, "new", g.Public("new"), "", "")
	wantRejected(t, bySubkey, pgp.Policy{Verify: slices.Concat(subkeys, withoutSubkey)}, pgp.CodeSignature, "revoked subkey")
	wantContent(t, byNew, pgp.Policy{Verify: withoutSubkey}, orders)

	// An older copy of the key does not hide its revocation.
	before := g.Public("new")
	certificate, err := os.ReadFile(filepath.Join(g.Home, "openpgp-revocs.d", newID+".rev"))
	must(t, err)
	g.Run(strings.Replace(string(certificate), ":-----BEGIN", "-----BEGIN", 1), "--import")
	revoked := parse(t, "new", before+g.Public("new"), "", "")
	wantRejected(t, byNew, pgp.Policy{Verify: slices.Concat(current, revoked)}, pgp.CodeSignature, "is revoked")
	_, err = tryWrite(t, orders, pgp.Output{To: revoked})
	wantError(t, err, pgp.CodeKey, "is revoked")
}

func TestLegacyAlgorithms(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	g := pgptest.New(t)
	g.Run("", words("--quick-generate-key dsa dsa1024 sign never")...)
	g.Run("", "--quick-add-key", g.Fingerprint("dsa"), "elg1024", "encr")
	g.Run("", words("--quick-generate-key short rsa1024 sign,encr never")...)
	for name, reason := range map[string]string{"dsa": "DSA or ElGamal", "short": "only 1024 bits"} {
		keys := parse(t, name, "", g.Private(name), "")
		message, p := g.Run(orders, "-se", "-u", name, "-r", name, "--digest-algo", "SHA1"), pgp.Policy{Decrypt: keys, Verify: keys}
		wantRejected(t, message, p, pgp.CodeSignature, reason)
		_, err := tryWrite(t, orders, pgp.Output{To: keys})
		wantError(t, err, pgp.CodeKey, "pgp.legacy")
		keys[0].Legacy = true
		wantContent(t, message, p, orders)
		if got := g.Run(write(t, orders, pgp.Output{To: keys, Signer: &keys[0]}), "--decrypt"); got != orders {
			t.Errorf("%s: GnuPG read %q", name, got)
		}
	}
	g.Run("", words("--quick-generate-key strong rsa2048 sign never")...)
	strong := pgp.Policy{Verify: parse(t, "strong", g.Public("strong"), "", "")}
	wantRejected(t, g.Run(orders, words("-s -u strong --digest-algo SHA1")...), strong, pgp.CodeSignature, "weak hash SHA-1")
}

func TestUnusableKeys(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	g := pgptest.New(t)
	g.Generate("us", "--passphrase", "right")
	public, private := g.Public("us"), g.Private("us", "--passphrase", "right")
	for name, c := range map[string]struct{ public, private, passphrase, want string }{
		"no passphrase":     {"", private, "", "set pgp.passphrase"},
		"wrong passphrase":  {"", private, "wrong", "does not unlock"},
		"public as private": {"", public, "", "only a public key"},
		"private as public": {strings.ReplaceAll(private, "PRIVATE", "PUBLIC"), "", "", "contains a private key"},
		"not armored":       {"ssh-ed25519 AAAA", "", "", "no armored PGP key"},
		"on one line":       {strings.ReplaceAll(public, "\n", " "), "", "", "line breaks"},
		"second key cut":    {public + public[:len(public)/2], "", "", "key 2 is damaged"},
	} {
		if _, err := pgp.Parse(c.public, c.private, c.passphrase); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v, want %q", name, err, c.want)
		}
	}
}
