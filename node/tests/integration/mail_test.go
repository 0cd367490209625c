package integration_test

import (
	"bytes"
	"testing"
	"time"

	"github.com/xuri/excelize/v2"

	"signalbox.internal/node/internal/connector/mail"
	"signalbox.internal/node/internal/connector/mail/mailtest"
)

func (s *site) useSMTP() *mailtest.SMTP {
	server := mailtest.NewSMTP(s.t, mailtest.SMTPOptions{})
	s.connect("smtp", "type: smtp, host: 127.0.0.1, port: %d, tls: {mode: none}, smtp: {from: node@example.com}", server.Port)
	return server
}

func TestMailedReport(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	db, server := s.useDatabase("sqlite"), s.useSMTP()
	s.exec(db, "CREATE TABLE stock (sku text, price numeric, counted date)",
		"INSERT INTO stock VALUES ('=1+2', NULL, NULL), "+numbered(2499, "('00%d', 19.9, '2027-03-01')", ","))
	s.deploy("report")
	berlin, err := time.LoadLocation("Europe/Berlin")
	s.must(err)
	day := s.runJob().Planned.In(berlin).Format(time.DateOnly)
	s.done(2500, 0, 0)
	s.exec(db, "DELETE FROM stock")
	s.runJob()
	s.done(0, 0, 0)
	if len(server.Received()) != 1 {
		s.t.Fatalf("got %d mails; want 1", len(server.Received()))
	}
	m, err := mail.Parse(server.Received()[0].Raw, "utf-8", 1<<20)
	s.must(err)
	s.equal("attachment", m.Attachments[0].Name, "stock-"+day+".xlsx")
	book, err := excelize.OpenReader(bytes.NewReader(m.Attachments[0].Content))
	s.must(err)
	defer book.Close()
	rows, err := book.GetRows("Stock", excelize.Options{RawCellValue: true})
	s.must(err)
	s.equal("rows", len(rows), 2501)
	s.equal("first rows", rows[:3], "[[sku price counted] [=1+2] [001 19.9 46447]]")
	for cell, numeric := range map[string]bool{"A2": false, "A3": false, "B3": true, "C3": true} {
		kind, err := book.GetCellType("Stock", cell)
		s.must(err)
		s.equal(cell+" is numeric", kind == excelize.CellTypeUnset || kind == excelize.CellTypeNumber, numeric)
	}
}
