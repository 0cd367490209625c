package secondfactor

import (
	"context"
	"encoding/base32"
	"encoding/base64"
	"errors"
	"fmt"
	"image/color"
	"net/url"
	"strings"
	"time"

	"github.com/boombuler/barcode/qr"

	"signalbox.internal/node/api/base"
	"signalbox.internal/odb"
	"signalbox.internal/odb/textlimit"
)

const (
	ticketLife = 15 * time.Minute
	maxLabel   = 40 // characters of each name in the URI, so that the QR code stays scannable
)

// ErrInvalidTicket means that an enrollment is expired, completed, forged or for another account.
var ErrInvalidTicket = errors.New("the enrollment has expired or is invalid; start it again")

// ticketData binds a ticket to the account's current credentials, so that completing it invalidates it.
func ticketData(account odb.Account, expires string) []byte {
	return []byte("second factor enrollment\x00" + account.Name + "\x00" + Parse(account.Password).Version() + "\x00" + expires)
}

// Offer generates a key and recovery codes. Nothing is stored: the ticket carries them in encrypted form,
// so any node can complete the enrollment.
func (m *Manager) Offer(account odb.Account) (base.Enrollment, error) {
	s, codes := newSecrets()
	expires := m.cfg.Now().Add(ticketLife).UTC().Format(time.RFC3339)
	encrypted, err := m.cfg.Ring.Encrypt(s[:], ticketData(account, expires))
	if err != nil {
		return base.Enrollment{}, fmt.Errorf("start enrollment of %s: %w", account.Name, err)
	}
	key := base32.StdEncoding.EncodeToString(s.key())
	issuer := label("Signalbox " + m.cfg.Cluster)
	uri := "otpauth://totp/" + issuer + ":" + label(account.Name) + "?secret=" + key + "&issuer=" + issuer
	rows, err := qrRows(uri)
	if err != nil {
		return base.Enrollment{}, fmt.Errorf("start enrollment of %s: %w", account.Name, err)
	}
	return base.Enrollment{Ticket: expires + "." + base64.RawURLEncoding.EncodeToString(encrypted), Key: key, URI: uri, QR: rows, RecoveryCodes: codes}, nil
}

// label escapes a name for an otpauth URI, in which a colon separates issuer and account.
func label(name string) string {
	name = strings.ReplaceAll(textlimit.Runes(strings.TrimSpace(name), maxLabel), ":", " ")
	return strings.ReplaceAll(url.QueryEscape(name), "+", "%20")
}

func qrRows(text string) ([]string, error) {
	code, err := qr.Encode(text, qr.M, qr.Auto)
	if err != nil {
		return nil, errors.New("the URI does not fit into a QR code") // err may contain the key
	}
	rows := make([]string, code.Bounds().Dy())
	for y := range rows {
		row := []byte(strings.Repeat("0", len(rows)))
		for x := range row {
			if color.GrayModel.Convert(code.At(x, y)) == (color.Gray{}) {
				row[x] = '1'
			}
		}
		rows[y] = string(row)
	}
	return rows, nil
}

// Confirm checks a ticket and the first code of its key. It returns the function that installs the second
// factor within [Manager.Update], or [ErrInvalidTicket] or [ErrWrongCode].
func (m *Manager) Confirm(ctx context.Context, account odb.Account, ticket, code string) (install func(*State), err error) {
	expires, text, _ := strings.Cut(ticket, ".")
	end, timeErr := time.Parse(time.RFC3339, expires)
	encrypted, textErr := base64.RawURLEncoding.DecodeString(text)
	if timeErr != nil || textErr != nil || !m.cfg.Now().Before(end) {
		return nil, ErrInvalidTicket
	}
	m.fetchKey(ctx, encrypted)
	plain, err := m.cfg.Ring.Decrypt(encrypted, ticketData(account, expires))
	if err != nil || len(plain) != secretsBytes {
		return nil, ErrInvalidTicket
	}
	step := (*secrets)(plain).matchStep(code, m.cfg.Now())
	if step == 0 {
		return nil, ErrWrongCode
	}
	if encrypted, err = m.cfg.Ring.Encrypt(plain, storedData(account.Name)); err != nil {
		return nil, fmt.Errorf("enroll %s: %w", account.Name, err)
	}
	return func(s *State) {
		s.Reset()
		s.encrypted, s.lastStep = encrypted, step
	}, nil
}
