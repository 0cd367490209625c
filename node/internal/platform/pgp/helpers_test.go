package pgp_test

import (
	"bytes"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/ProtonMail/go-crypto/openpgp/armor"
	"github.com/ProtonMail/go-crypto/openpgp/packet"
	openpgp "github.com/ProtonMail/go-crypto/openpgp/v2"

	"signalbox.internal/node/internal/platform/pgp"
	"signalbox.internal/node/service"
)

const orders = "sku;price\n- A-1;9,90\n-----BEGIN PGP SIGNATURE-----\nGröße;1\n"

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func section(text string) *io.SectionReader {
	return io.NewSectionReader(strings.NewReader(text), 0, int64(len(text)))
}

func parse(t testing.TB, name, public, private, passphrase string) []pgp.Keys {
	t.Helper()
	keys, err := pgp.Parse(public, private, passphrase)
	must(t, err)
	keys.Name = name
	return []pgp.Keys{keys}
}

// generate returns a new key as the library and as Signalbox hold it.
func generate(t testing.TB, name string, config *packet.Config) (*openpgp.Entity, []pgp.Keys) {
	t.Helper()
	if config == nil {
		config = &packet.Config{Algorithm: packet.PubKeyAlgoEdDSA}
	}
	config.Time = func() time.Time { return time.Now().Add(-time.Hour) }
	e, err := openpgp.NewEntity(name, "", "", config)
	must(t, err)
	var text bytes.Buffer
	w, err := armor.Encode(&text, openpgp.PrivateKeyType, nil)
	must(t, err)
	must(t, e.SerializePrivateWithoutSigning(w, nil))
	must(t, w.Close())
	return e, parse(t, name, "", text.String(), "")
}

func tryWrite(t testing.TB, content string, o pgp.Output) (string, error) {
	var out strings.Builder
	if o.Now.IsZero() {
		o.Now = time.Now()
	}
	err := pgp.Write(t.Context(), &out, strings.NewReader(content), o)
	return out.String(), err
}

func write(t testing.TB, content string, o pgp.Output) string {
	t.Helper()
	out, err := tryWrite(t, content, o)
	must(t, err)
	return out
}

func read(t testing.TB, message string, p pgp.Policy) (string, *pgp.Signer, error) {
	var out strings.Builder
	p.Now = time.Now()
	if p.MaxSize == 0 {
		p.MaxSize = 1 << 30
	}
	signer, err := pgp.Read(t.Context(), &out, section(message), p)
	return out.String(), signer, err
}

func wantContent(t testing.TB, message string, p pgp.Policy, want string) *pgp.Signer {
	t.Helper()
	got, signer, err := read(t, message, p)
	if err != nil || got != want || (signer != nil) != (len(p.Verify) > 0) {
		t.Fatalf("got %.200q, signer %+v, error %v; want %.200q", got, signer, err, want)
	}
	return signer
}

func wantError(t testing.TB, err error, code, text string) {
	t.Helper()
	if e := service.AsError(err); e == nil || e.Code != code || !strings.Contains(e.Message, text) {
		t.Errorf("got %v, want %s with %q", err, code, text)
	}
}

func wantRejected(t testing.TB, message string, p pgp.Policy, code, text string) {
	t.Helper()
	_, _, err := read(t, message, p)
	wantError(t, err, code, text)
}
