package cli_test

import (
	"database/sql"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	gosmtp "github.com/emersion/go-smtp"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/internal/connector/mail"
	"signalbox.internal/node/internal/connector/mail/mailtest"
)

func TestPartnerFlowGuide(t *testing.T) {
	t.Parallel()
	var submitted, mails atomic.Int64
	sftp, postgres := testservers.OpenSSH(t), testservers.Postgres(t)
	smtp := mailtest.NewSMTP(t, mailtest.SMTPOptions{Deliver: func(mailtest.Received) error {
		if mails.Add(1) <= 5 { // as many as the default attempts
			return &gosmtp.SMTPError{Code: 451, Message: "greylisted"}
		}
		return nil
	}})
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
	upload := func(name, text string) {
		partial := filepath.Join(sftp.Root, "upload.part")
		if err := errors.Join(os.WriteFile(partial, []byte(text), 0o600), os.Rename(partial, filepath.Join(sftp.Root, name))); err != nil {
			t.Fatal(err)
		}
	}
	failsWith := func(name, want string) {
		testkit.Succeeds(t, func() error {
			reason, err := os.ReadFile(filepath.Join(sftp.Root, "failed", name+".error.json"))
			if err == nil && !strings.Contains(string(reason), want) {
				err = fmt.Errorf("%s failed with %s, want %s", name, reason, want)
			}
			return err
		})
	}
	isDone := func(count int) {
		testkit.Eventually(t, "the order moves to done", func() bool {
			done, _ := filepath.Glob(filepath.Join(sftp.Root, "done", "*", "*.csv"))
			return len(done) == count
		})
	}
	order := guideBlocks(t, "partner-flow.md", "csv")
	upload("PO-1001.csv", order)
	upload("PO-1000.csv", "sku,quantity\nlamp,0\n")
	followConnectionGuide(t, "partner-flow.md", "10.0.0.0/8", "127.0.0.0/8", "settle=10s", "settle=0s file.every=1s", "backoff=30s", "backoff=10ms", "https://erp.example.com", erp.URL,
		"sftp.example.com port=22 username=orders", fmt.Sprintf("%s port=%d username=%s", sftp.Host, sftp.Port, sftp.User),
		"customer.key", sftp.KeyFile, "=/upload", "="+sftp.Root, "SHA256:FINGERPRINT", sftp.Fingerprints["ed25519"],
		"db.example.com port=5432 database=shop username=shop password=change-me",
		fmt.Sprintf("%s port=%d database=%s username=%s password=%s", postgres.Host, postgres.Port, postgres.Database, postgres.User, postgres.Password),
		"smtp.example.com port=465", "127.0.0.1 tls.mode=none port="+strconv.Itoa(smtp.Port))

	testkit.Eventually(t, "the confirmation is accepted", func() bool { return mails.Load() > 5 && len(smtp.Received()) > 0 })
	m, err := mail.Parse(smtp.Received()[0].Raw, "utf-8", 1<<20)
	if err != nil || m.Subject != "Order PO-1001 is confirmed as E-1" || len(m.Attachments) != 1 {
		t.Fatalf("the mail is %+v (%v)", m, err)
	}
	if got := m.Attachments[0].Content; !regexp.MustCompile(`lamp,2\s+desk,1`).Match(got) {
		t.Errorf("the attachment is %q", got)
	}
	failsWith("PO-1000.csv", "quantity")
	isDone(1)
	upload("PO-1001.csv", order)
	isDone(2)
	upload("PO-1001.csv", order+"chair,9\n")
	failsWith("PO-1001.csv", "orders.conflict")
	if submitted.Load() != 1 || mails.Load() != 6 {
		t.Errorf("%d orders were submitted and %d mails attempted, want 1 and 6", submitted.Load(), mails.Load())
	}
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
