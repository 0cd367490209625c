package imap

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/emersion/go-imap/v2"
	"github.com/emersion/go-imap/v2/imapclient"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/odb"
)

// open selects the channel's folder. It also checks that mail can be marked as processed, which
// would otherwise fail only after the service has run.
func (s *session) open(rules *odb.IMAPSource) (*imap.SelectData, error) {
	denied := func(err error) error { return connector.AtStep(connector.StepPermission, err) }
	for _, name := range []string{rules.Done, rules.Failed} {
		if name == "" {
			continue
		}
		_, err := s.Status(name, &imap.StatusOptions{UIDValidity: true}).Wait()
		if rejected(err) {
			if err = s.Create(name, nil).Wait(); rejected(err) {
				return nil, denied(fmt.Errorf("cannot create the folder %q: %w; some servers require a prefix such as INBOX", name, err))
			}
			_ = s.Subscribe(name).Wait() // only makes it visible in mail programs
		}
		if err != nil {
			return nil, err
		}
	}
	folder, err := s.Select(rules.Folder, &imap.SelectOptions{ReadOnly: rules.After == "keep"}).Wait()
	switch {
	case rejected(err):
		return nil, denied(fmt.Errorf("cannot open the folder %q: %w; check imap.folder", rules.Folder, err))
	case err != nil:
		return nil, err
	case rules.After != "keep" && folder.ReadOnly:
		return nil, denied(fmt.Errorf("the folder %q is read-only; set imap.after to keep", rules.Folder))
	case rules.After == "flag" && !permanent(folder, rules.Flag) && rules.Flag[0] != '\\':
		return nil, denied(fmt.Errorf("the server stores no keywords such as %s, so processed mail cannot be marked; "+
			`set imap.after to move or keep, or imap.flag to \Flagged, \Answered or \Seen if no person sets that flag`, rules.Flag))
	case rules.After == "flag" && !permanent(folder, rules.Flag):
		return nil, denied(fmt.Errorf("the server does not store the flag %s; change imap.flag or imap.after", rules.Flag))
	}
	return folder, nil
}

func permanent(folder *imap.SelectData, flag string) bool {
	return folder.PermanentFlags == nil || slices.ContainsFunc(folder.PermanentFlags, func(f imap.Flag) bool {
		return strings.EqualFold(string(f), flag) || f == imap.FlagWildcard && flag[0] != '\\'
	})
}

// search returns the matching UIDs above after, in ascending order. Deleted mail never matches.
func (s *session) search(criteria imap.SearchCriteria, after imap.UID) ([]imap.UID, error) {
	criteria.NotFlag = append(criteria.NotFlag, imap.FlagDeleted)
	criteria.UID = []imap.UIDSet{{{Start: after + 1}}}
	// Some servers add new mail to the session only at this command.
	if err := s.Noop().Wait(); err != nil {
		return nil, err
	}
	found, err := s.UIDSearch(&criteria, nil).Wait()
	if err != nil {
		return nil, err
	}
	set, _ := found.All.(imap.UIDSet)
	uids, ok := set.Nums()
	if !ok {
		return nil, errors.New("the server sent an invalid search result")
	}
	// A range that ends with * always includes the last message.
	return slices.DeleteFunc(uids, func(uid imap.UID) bool { return uid <= after }), nil
}

// message is a fetched mail.
type message struct {
	raw      []byte // nil if the mail no longer exists
	size     int64  // as the server states it, which may be an estimate
	received time.Time
}

// fetch reads up to limit bytes of a mail without marking it as seen.
func (s *session) fetch(uid imap.UID, limit int64) (m message, err error) {
	command := s.Fetch(imap.UIDSetNum(uid), &imap.FetchOptions{
		UID: true, RFC822Size: true, InternalDate: true,
		BodySection: []*imap.FetchItemBodySection{{Peek: true, Partial: &imap.SectionPartial{Size: limit}}},
	})
	for data := command.Next(); data != nil; data = command.Next() {
		for item := data.Next(); item != nil; item = data.Next() {
			switch item := item.(type) {
			case imapclient.FetchItemDataRFC822Size:
				m.size = item.Size
			case imapclient.FetchItemDataInternalDate:
				m.received = item.Time
			case imapclient.FetchItemDataBodySection:
				if item.Literal != nil {
					m.raw = make([]byte, max(0, min(item.Literal.Size(), limit)))
					_, err = io.ReadFull(item.Literal, m.raw)
				}
			}
		}
	}
	closeErr := command.Close()
	if err == nil {
		err = closeErr
	}
	return m, err
}

// flag verifies its effect, because a server confirms the command even if the user lacks the
// permission. The mail would then be processed again at every search.
func (s *session) flag(set imap.UIDSet, flag imap.Flag) error {
	flags := []imap.Flag{flag}
	if err := s.Store(set, &imap.StoreFlags{Op: imap.StoreFlagsAdd, Silent: true, Flags: flags}, nil).Close(); err != nil {
		return err
	}
	found, err := s.UIDSearch(&imap.SearchCriteria{UID: []imap.UIDSet{set}, NotFlag: flags}, nil).Wait()
	if err != nil {
		return err
	}
	if unflagged, _ := found.All.(imap.UIDSet); len(unflagged) > 0 {
		return fmt.Errorf("the server did not set the flag %s; grant the user that permission, or set imap.after to keep", flag)
	}
	return nil
}

// remove only marks the mail as deleted if the server lacks UIDPLUS, because a plain EXPUNGE
// would also destroy mail that a person has marked.
func (s *session) remove(set imap.UIDSet) error {
	if err := s.flag(set, imap.FlagDeleted); err != nil || !s.Caps().Has(imap.CapUIDPlus) {
		return err
	}
	return s.UIDExpunge(set).Close()
}

// move avoids the library's fallback for servers without MOVE, which deletes the mail even if
// copying it fails.
func (s *session) move(set imap.UIDSet, folder string) (err error) {
	if s.Caps().Has(imap.CapMove) {
		_, err = s.Move(set, folder).Wait()
	} else if _, err = s.Copy(set, folder).Wait(); err == nil {
		err = s.remove(set)
	}
	if rejected(err) || temporary(err) {
		return fmt.Errorf("cannot move the mail to %q: %w", folder, err)
	}
	return err
}
