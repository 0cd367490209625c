package backup_test

import (
	"bytes"
	"regexp"
	"testing"

	"signalbox.internal/node/internal/ops/backup"
)

func TestDefaultWorkFactor(t *testing.T) {
	var file bytes.Buffer
	if _, err := backup.NewWriter(&file, backup.WriterConfig{Passphrase: passphrase, Manifest: manifest("a")}); err != nil {
		t.Fatal(err)
	}
	if !regexp.MustCompile(`\n-> scrypt \S+ 17\n`).Match(file.Bytes()) {
		t.Errorf("the header is %.80q, want scrypt with N = 2^17", file.Bytes())
	}
}
