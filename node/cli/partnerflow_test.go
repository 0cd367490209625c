package cli_test

import (
	"database/sql"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"sync/atomic"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/internal/connector/mail"
	"signalbox.internal/node/internal/connector/mail/mailtest"
)

func TestPartnerFlowGuide(t *testing.T) {
	t.Parallel()
	sftp, postgres, smtp := testservers.OpenSSH(t), testservers.Postgres(t), mailtest.NewSMTP(t, mailtest.SMTPOptions{})
	var submitted atomic.Int64
	erp := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodPost {
			return
		}
		if body, _ := io.ReadAll(r.Body); !regexp.MustCompile(`reference>PO-1001<.*sku>lamp<.*quantity>2<.*sku>desk<`).Match(body) {
			t.Errorf("the ERP system received %s", body)
		}
		w.Header().Set("Content-Type", "text/xml")
		fmt.Fprintf(w, `<Envelope xmlns="http://schemas.xmlsoap.org/soap/envelope/"><Body><SubmitResponse xmlns="urn:erp"><number>E-%d</number></SubmitResponse></Body></Envelope>`, submitted.Add(1))
	}))
	t.Cleanup(erp.Close)
	for name, text := range map[string]string{"PO-1001.csv": guideBlocks(t, "partner-flow.md", "csv"), "PO-1000.csv": "sku,quantity\nlamp,0\n"} {
		if err := os.WriteFile(filepath.Join(sftp.Root, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	followConnectionGuide(t, "partner-flow.md", "10.0.0.0/8", "127.0.0.0/8", "settle=10s", "settle=0s", "https://erp.example.com", erp.URL,
		"sftp.example.com port=22 username=orders", fmt.Sprintf("%s port=%d username=%s", sftp.Host, sftp.Port, sftp.User),
		"customer.key", sftp.KeyFile, "=/upload", "="+sftp.Root, "SHA256:FINGERPRINT", sftp.Fingerprints["ed25519"],
		"db.example.com port=5432 database=shop username=shop password=change-me",
		fmt.Sprintf("%s port=%d database=%s username=%s password=%s", postgres.Host, postgres.Port, postgres.Database, postgres.User, postgres.Password),
		"smtp.example.com port=465", "127.0.0.1 tls.mode=none port="+strconv.Itoa(smtp.Port))

	testkit.Eventually(t, "the confirmation arrives", func() bool { return len(smtp.Received()) > 0 })
	m, err := mail.Parse(smtp.Received()[0].Raw, "utf-8", 1<<20)
	if err != nil || m.Subject != "Order PO-1001 is confirmed as E-1" || len(m.Attachments) != 1 {
		t.Fatalf("the mail is %+v (%v)", m, err)
	}
	if got := m.Attachments[0].Content; !regexp.MustCompile(`lamp,2\s+desk,1`).Match(got) {
		t.Errorf("the attachment is %q", got)
	}
	testkit.Succeeds(t, func() error { _, err := os.Stat(filepath.Join(sftp.Root, "failed", "PO-1000.csv")); return err })
	db, err := sql.Open("pgx", postgres.DSN())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Close() })
	var lines string
	err = db.QueryRowContext(t.Context(), "SELECT string_agg(reference || ' ' || sku, ', ' ORDER BY line) FROM order_line").Scan(&lines)
	if err != nil || lines != "PO-1001 lamp, PO-1001 desk" {
		t.Errorf("the table has %q (%v)", lines, err)
	}
}
