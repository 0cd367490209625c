package imap

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/emersion/go-imap/v2"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/service"
)

const (
	fetchOp = "imap.fetch"
	markOp  = "imap.mark"

	pageMails = 50       // the most mails in one result
	pageBytes = 4 << 20  // a result ends with the mail that reaches this size
	maxMail   = 32 << 20 // the largest mail that a service can fetch
	maxMarks  = 1000
)

type fetchArgs struct {
	connector.On
	Folder string `json:"folder" help:"The mailbox folder; by default, INBOX."`
	Unseen bool   `json:"unseen" help:"Return only unread mail."`
	After  uint32 `json:"after" help:"Return only mail with a higher UID. Set it to the next of the previous page."`
}

type page struct {
	Mails       []storedMail `json:"mails" help:"Up to 50 mails, in the order of their UIDs."`
	UIDValidity uint32       `json:"uid_validity" help:"Changes when the server renumbers the folder."`
	Next        uint32       `json:"next,omitempty" help:"The value of after for the next page, if there is more mail."`
}

type storedMail struct {
	UID      uint32    `json:"uid"`
	Received time.Time `json:"received"`
	Raw      []byte    `json:"base64" help:"The whole message in MIME format, up to 32MiB."`
}

type markArgs struct {
	connector.On
	UIDs        []uint32 `json:"uids" required:"true" help:"The UIDs of 1 to 1,000 mails. Those that no longer exist are skipped."`
	Folder      string   `json:"folder" help:"The mailbox folder; by default, INBOX."`
	Delete      bool     `json:"delete" help:"Delete the mails instead of marking them as read."`
	UIDValidity uint32   `json:"uid_validity" help:"The value that fetch returned. The call fails if the folder has been renumbered since."`
}

type marked struct{}

// Read implements [connector.Reader].
func (a *markArgs) Read(operation string) error {
	if len(a.UIDs) == 0 || len(a.UIDs) > maxMarks {
		return connector.WrongArgs(operation, a.Connection, fmt.Errorf("got %d uids; expected 1 to %d", len(a.UIDs), maxMarks))
	}
	if slices.Contains(a.UIDs, 0) { // the protocol library would send it as *, which is the newest mail
		return connector.WrongArgs(operation, a.Connection, errors.New("0 is not a valid UID"))
	}
	return nil
}

// inFolder logs in, selects a folder, runs commands and logs out.
func (l *link) inFolder(ctx context.Context, name string, readOnly bool, commands func(*session, *imap.SelectData) error) error {
	s, err := l.connect(ctx, func() {})
	if err != nil {
		return connector.Unavailable(l.host.Name(), false, err)
	}
	defer s.close(ctx)
	if name == "" {
		name = "INBOX"
	}
	var denied error // the server has responded, so the connection is not down
	err = s.do(ctx, func() error {
		folder, err := s.Select(name, &imap.SelectOptions{ReadOnly: readOnly}).Wait()
		if err == nil {
			err = commands(s, folder)
		}
		if rejected(err) || errors.As(err, new(*service.Error)) {
			denied, err = err, nil
		}
		return err
	})
	switch {
	case err != nil:
		return connector.Unavailable(l.host.Name(), !readOnly, err)
	case rejected(denied):
		return connector.Rejected(l.host.Name(), fmt.Errorf("folder %.200q: %w", name, denied))
	}
	return denied
}

func fetchPage(ctx context.Context, l *link, _ *service.Call, a *fetchArgs) (page, error) {
	out := page{Mails: []storedMail{}}
	err := l.inFolder(ctx, a.Folder, true, func(s *session, folder *imap.SelectData) error {
		out.UIDValidity = folder.UIDValidity
		var criteria imap.SearchCriteria
		if a.Unseen {
			criteria.NotFlag = []imap.Flag{imap.FlagSeen}
		}
		uids, err := s.search(criteria, imap.UID(a.After))
		if err != nil {
			return err
		}
		size := 0
		for i, uid := range uids {
			if i == pageMails || size >= pageBytes {
				out.Next = uint32(uids[i-1])
				break
			}
			m, err := s.fetchExisting(uid, maxMail+1)
			switch {
			case err != nil:
				return err
			case len(m.raw) > maxMail && i > 0: // the earlier mail is returned first
				out.Next = uint32(uids[i-1])
				return nil
			case len(m.raw) > maxMail:
				return service.Errorf(http.StatusInternalServerError, service.CodeTooLarge,
					"%s: the mail with UID %d is larger than 32MiB; move it to another folder, or read it with an IMAP channel", l.host.Name(), uid)
			case m.raw != nil:
				size += len(m.raw)
				out.Mails = append(out.Mails, storedMail{UID: uint32(uid), Received: m.received, Raw: m.raw})
			}
		}
		return nil
	})
	return out, err
}

func mark(ctx context.Context, l *link, c *service.Call, a *markArgs) (marked, error) {
	return marked{}, l.inFolder(ctx, a.Folder, false, func(s *session, folder *imap.SelectData) (err error) {
		if a.UIDValidity != 0 && a.UIDValidity != folder.UIDValidity {
			return service.Errorf(http.StatusBadGateway, service.CodeOutgoing, "%s: the server has renumbered the folder; fetch the mail again", l.host.Name())
		}
		c.NoteEffect()
		for _, uid := range a.UIDs {
			if a.Delete {
				err = s.remove(imap.UIDSetNum(imap.UID(uid)))
			} else {
				err = s.flag(imap.UIDSetNum(imap.UID(uid)), imap.FlagSeen)
			}
			if err != nil {
				return err
			}
		}
		return nil
	})
}
