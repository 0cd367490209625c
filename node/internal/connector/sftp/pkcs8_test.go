package sftp

import (
	"bytes"
	"encoding/base64"
	"testing"

	"signalbox.internal/build/testkit"
)

// sampleKey returns a key that openssl has encrypted with the passphrase "p".
func sampleKey(t testing.TB) []byte {
	t.Helper()
	der, err := base64.StdEncoding.DecodeString("MIGaMFYGCSqGSIb3DQEFDTBJMCgGCSqGSIb3DQEFDDAbBAgrMGi34ShNLwIBATAMBggqhkiG9w0CCQUAMB0GCWCGSAFlAwQBAgQQ" +
		"Gn+w0woSHOcA4rFUQNhDEQRA8VLM8tIr0HANM/8g4uFppgqhfECtBiCv5s5kEDiWkwdnZGFRAcDD0kkt25S+cwnC1P+O7C9hFVPPLKufQ8WNrg==")
	if err != nil {
		t.Fatal(err)
	}
	return der
}

func TestDamagedPKCS8(t *testing.T) {
	t.Parallel()
	der, random := sampleKey(t), testkit.Rand(t)
	if _, err := decryptPKCS8(der, "p"); err != nil {
		t.Fatal(err)
	}
	for i := range der {
		if _, err := decryptPKCS8(der[:i], "p"); err == nil {
			t.Errorf("the first %d bytes were accepted", i)
		}
		changed := bytes.Clone(der)
		changed[i] = byte(random.Uint32())
		if signer, err := decryptPKCS8(changed, "p"); (signer == nil) == (err == nil) {
			t.Errorf("with byte %d changed, the result is %v, %v", i, signer, err)
		}
	}
}

func FuzzPKCS8(f *testing.F) {
	f.Add(sampleKey(f))
	f.Fuzz(func(t *testing.T, der []byte) {
		if signer, err := decryptPKCS8(der, "p"); (signer == nil) == (err == nil) {
			t.Errorf("the result is %v, %v", signer, err)
		}
	})
}
