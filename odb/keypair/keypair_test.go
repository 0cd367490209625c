package keypair

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/rsa"
	"crypto/x509"
	"encoding/binary"
	"encoding/pem"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf16"

	"software.sslmate.com/src/go-pkcs12"

	"signalbox.internal/build/testkit"
)

type family struct{ root, middle, leaf *testkit.Issued }

func newFamily(t *testing.T, isRSA bool) family {
	root := testkit.Issue(t, nil, testkit.Wanted{Subject: "Root", CA: true})
	middle := testkit.Issue(t, root, testkit.Wanted{Subject: "Middle", CA: true})
	return family{root, middle, testkit.Issue(t, middle, testkit.Wanted{Hosts: []string{"Shop.Example", "*.example.com", "10.0.0.7"}, RSA: isRSA})}
}

// oldForm writes a key as older programs do.
func oldForm(t *testing.T, i *testkit.Issued) string {
	t.Helper()
	if key, ok := i.Key.(*rsa.PrivateKey); ok {
		return testkit.Block("RSA PRIVATE KEY", x509.MarshalPKCS1PrivateKey(key))
	}
	key, _ := i.Key.(*ecdsa.PrivateKey)
	der, err := x509.MarshalECPrivateKey(key)
	if err != nil {
		t.Fatal(err)
	}
	return testkit.Block("EC PARAMETERS", []byte{6, 8, 42, 134, 72, 206, 61, 3, 1, 7}) + testkit.Block("EC PRIVATE KEY", der)
}

func inUTF16(text string) string {
	out := []byte{0xFF, 0xFE}
	for _, unit := range utf16.Encode([]rune(text)) {
		out = binary.LittleEndian.AppendUint16(out, unit)
	}
	return string(out)
}

// Whatever people save, the same pair comes out, its chain in order.
func TestPair(t *testing.T) {
	t.Parallel()
	f, r := newFamily(t, false), newFamily(t, true)
	whole := f.leaf.Cert + f.middle.Cert + f.leaf.PKCS
	e := testkit.Issue(t, f.middle, testkit.Wanted{Hosts: []string{"e.example"}, Ed25519: true})
	for name, tc := range map[string]struct {
		text string
		want []*testkit.Issued
	}{
		"one file":            {whole, []*testkit.Issued{f.leaf, f.middle}},
		"key first":           {f.leaf.PKCS + f.leaf.Cert, []*testkit.Issued{f.leaf}},
		"chain upside down":   {f.root.Cert + f.middle.Cert + f.leaf.Cert + f.leaf.PKCS, []*testkit.Issued{f.leaf, f.middle, f.root}},
		"a stranger in it":    {f.leaf.Cert + r.middle.Cert + f.middle.Cert + f.leaf.PKCS, []*testkit.Issued{f.leaf, f.middle}},
		"Windows":             {strings.ReplaceAll(whole, "\n", "\r\n"), []*testkit.Issued{f.leaf, f.middle}},
		"a mark":              {"\ufeff" + whole, []*testkit.Issued{f.leaf, f.middle}},
		"Notepad's Unicode":   {inUTF16(whole), []*testkit.Issued{f.leaf, f.middle}},
		"text before, Latin1": {"Bag Attributes\n  friendlyName: M\xfcller\n" + whole, []*testkit.Issued{f.leaf, f.middle}},
		"EC":                  {f.leaf.Cert + oldForm(t, f.leaf), []*testkit.Issued{f.leaf}},
		"PKCS#1":              {r.leaf.Cert + oldForm(t, r.leaf), []*testkit.Issued{r.leaf}},
		"PKCS#8, RSA":         {r.leaf.Cert + r.leaf.PKCS, []*testkit.Issued{r.leaf}},
		"Ed25519":             {e.Cert + e.PKCS, []*testkit.Issued{e}},
		"the key twice":       {whole + oldForm(t, f.leaf), []*testkit.Issued{f.leaf, f.middle}},
	} {
		found, err := Read([]byte(tc.text))
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		pair, err := found.Pair()
		same := slices.EqualFunc(pair.Certificate, tc.want, func(der []byte, want *testkit.Issued) bool { return bytes.Equal(der, want.Leaf.Raw) })
		if err != nil || !same {
			t.Errorf("%s: chain of %d, %v; want %d", name, len(pair.Certificate), err, len(tc.want))
		}
	}
	if got := Names(f.leaf.Leaf); !slices.Equal(got, []string{"shop.example", "*.example.com", "10.0.0.7"}) {
		t.Errorf("names are %q", got)
	}
}

// Windows saves certificates without the letters of PEM, and lists come so from the net.
func TestDER(t *testing.T) {
	t.Parallel()
	f := newFamily(t, false)
	key, _ := pem.Decode([]byte(f.leaf.PKCS))
	cert, err := Read(f.leaf.Leaf.Raw)
	if err != nil {
		t.Fatal(err)
	}
	private, err := Read(key.Bytes)
	if err != nil {
		t.Fatal(err)
	}
	if pair, err := cert.And(private).Pair(); err != nil || !pair.Leaf.Equal(f.leaf.Leaf) {
		t.Errorf("the pair is of %v, %v", pair.Leaf, err)
	}
	list, _ := pem.Decode([]byte(f.root.Revoke(t, f.middle)))
	for text, want := range map[string]string{
		string(f.leaf.Leaf.Raw): f.leaf.Cert, string(key.Bytes): f.leaf.PKCS, string(list.Bytes): "-----BEGIN X509 CRL-----",
		"M\xfcller\r\n" + f.leaf.Cert: f.leaf.Cert, f.leaf.Cert[:300]: "", "hello": "", "\xff\xfe\x00": "",
	} {
		if got, err := ToPEM([]byte(text), nil); err != nil || !strings.HasPrefix(got, want) || want == "" && got != "" {
			t.Errorf("as PEM it is %q, %v; want %q", got, err, want)
		}
	}
	for _, text := range []string{string(list.Bytes), "\ufeff" + f.root.Revoke(t, f.middle)} {
		if lists, err := ReadRevoked([]byte(text)); err != nil || len(lists) != 1 || len(lists[0].RevokedCertificateEntries) != 1 {
			t.Errorf("revoked are %v, %v", lists, err)
		}
	}
	for text, want := range map[string]string{"": "no revocation list", f.leaf.Cert: `type "CERTIFICATE"`, testkit.Block("X509 CRL", nil): "read revocation list 1"} {
		if _, err := ReadRevoked([]byte(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("error is %v, want %q", err, want)
		}
	}
}

// A file of Windows or Java opens with its passphrase, if it has one.
func TestPKCS12(t *testing.T) {
	t.Parallel()
	f := newFamily(t, true)
	for passphrase, encoder := range map[string]*pkcs12.Encoder{"": pkcs12.Passwordless, "drossel": pkcs12.Modern, "amsel": pkcs12.LegacyRC2} {
		raw, err := encoder.Encode(f.leaf.Key, f.leaf.Leaf, []*x509.Certificate{f.middle.Leaf}, passphrase)
		if err != nil {
			t.Fatal(err)
		}
		for _, given := range []string{passphrase, "wrong"} {
			text, err := ToPEM(raw, func() (string, error) { return given, nil })
			if given != passphrase && passphrase != "" {
				if !errors.Is(err, errPassphrase) {
					t.Errorf("%q instead of %q: %v", given, passphrase, err)
				}
				continue
			}
			if found, err := Read([]byte(text)); err != nil || len(found.Keys) != 1 || len(found.Certificates) != 2 {
				t.Errorf("with %q it has %d certificates, %v", passphrase, len(found.Certificates), err)
			}
		}
		if _, err := Read(raw); (err == nil) != (passphrase == "") || err != nil && !strings.Contains(err.Error(), "protected by a passphrase") {
			t.Errorf("where nobody can be asked, %q: %v", passphrase, err)
		}
	}
}

func TestRefuses(t *testing.T) {
	t.Parallel()
	f, other := newFamily(t, false), newFamily(t, false)
	for text, want := range map[string]string{
		"": "no certificate or key found", "\x30\x82\x01\x0a": "no certificate or key found", "\x30\x05\x02\x01\x03\x30\x00": "read the PKCS#12 file",
		f.leaf.Cert:                                               "no private key found",
		f.leaf.PKCS:                                               "no certificate found",
		f.leaf.Cert + other.leaf.PKCS:                             "does not match the certificate for shop.example",
		f.leaf.Cert + f.leaf.PKCS[:80]:                            "1 of 2 PEM blocks are corrupt or incomplete",
		f.leaf.PKCS + f.leaf.Cert[:300]:                           "incomplete",
		testkit.Block("PRIVATE KEY", nil):                         "the private key is corrupt",
		testkit.Block("CERTIFICATE", nil):                         "read certificate 1",
		f.leaf.Cert + f.leaf.PKCS + f.middle.Cert + f.middle.PKCS: "found 2 private keys",
	} {
		found, err := Read([]byte(text))
		if err == nil {
			_, err = found.Pair()
		}
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("error is %v, want %q", err, want)
		}
	}
}

// A key with a passphrase says what to do, and that works.
func TestPassphrase(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	openssl, err := exec.LookPath("openssl")
	if err != nil {
		testkit.Missing(t, "openssl is not installed")
	}
	leaf := newFamily(t, true).leaf
	dir := t.TempDir()
	plain, hidden, again := filepath.Join(dir, "plain.pem"), filepath.Join(dir, "KEY.pem"), filepath.Join(dir, "again.pem")
	if err := os.WriteFile(plain, []byte(leaf.PKCS), 0o600); err != nil {
		t.Fatal(err)
	}
	run := func(args ...string) {
		t.Helper()
		if out, err := exec.CommandContext(t.Context(), openssl, args...).CombinedOutput(); err != nil {
			t.Fatalf("openssl %q: %v: %s", args, err, out)
		}
	}
	for _, form := range [][]string{{"pkey", "-aes256"}, {"rsa", "-aes256", "-traditional"}} {
		run(append(form, "-passout", "pass:drossel", "-in", plain, "-out", hidden)...)
		text, err := os.ReadFile(hidden)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := Read(text); err == nil || !strings.Contains(err.Error(), "openssl pkey -in KEY.pem -out PLAIN.pem") {
			t.Errorf("%v: error is %v", form, err)
		}
	}
	run("pkey", "-passin", "pass:drossel", "-in", hidden, "-out", again)
	text, err := os.ReadFile(again)
	if err != nil {
		t.Fatal(err)
	}
	if found, err := Read(append(text, leaf.Cert...)); err != nil || len(found.Keys) != 1 {
		t.Errorf("without its passphrase it is %d keys, %v", len(found.Keys), err)
	}
}

// Of several certificates for one key the newest is taken.
func TestNewest(t *testing.T) {
	t.Parallel()
	ca := testkit.Issue(t, nil, testkit.Wanted{Subject: "Root", CA: true})
	old := testkit.Issue(t, ca, testkit.Wanted{Hosts: []string{"a.example"}, From: time.Now().AddDate(0, -2, 0)})
	found, err := Read([]byte(old.Cert + old.PKCS))
	if err != nil {
		t.Fatal(err)
	}
	fresh := *old.Leaf
	fresh.NotBefore = time.Now()
	found.Certificates = append(found.Certificates, &fresh)
	if pair, err := found.Pair(); err != nil || pair.Leaf != &fresh {
		t.Errorf("the pair is from %v, %v", pair.Leaf, err)
	}
}

func TestSplit(t *testing.T) {
	t.Parallel()
	leaf := newFamily(t, false).leaf
	public, keys := Split("mine\r\n" + leaf.Cert + oldForm(t, leaf) + "the end")
	if strings.Contains(public, "PRIVATE") || !strings.Contains(public, "mine\n"+leaf.Cert) || !strings.HasSuffix(public, "the end") {
		t.Errorf("public is %q", public)
	}
	if found, err := Read([]byte(keys)); err != nil || len(found.Keys) != 1 || strings.Contains(keys, "CERTIFICATE") {
		t.Errorf("%d keys, %v", len(found.Keys), err)
	}
	if public, keys := Split(leaf.Cert); public != leaf.Cert || keys != "" {
		t.Error("a text without a key has changed")
	}
}

// Whatever comes, no part of a key is left in what everybody may see.
func FuzzSplit(f *testing.F) {
	f.Add("-----BEGIN PRIVATE KEY-----\nAAAA\n-----END PRIVATE KEY-----\n")
	f.Add("-----BEGIN CERTIFICATE-----\r-----BEGIN RSA PRIVATE KEY-----\rAAAA")
	f.Fuzz(func(t *testing.T, text string) {
		public, _ := Split(text)
		if found, err := Read([]byte(public)); err == nil && len(found.Keys) > 0 {
			t.Fatalf("Split(%q) leaves a key in %q", text, public)
		}
	})
}
