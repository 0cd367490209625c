package imap

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/emersion/go-imap/v2"
)

const (
	flagKey = "imap_flag"
	// flagChunk is how many mails get a new flag with one command, which must stay within the line limit of servers.
	flagChunk = 500
)

// flagRecord names the flag that all processed mail of a folder has.
type flagRecord struct {
	Folder string `json:"folder"` // as in [position]
	Flag   string `json:"flag"`
}

// adoptFlag gives the channel's flag to the mail that has its earlier one. The record changes last,
// and no mail is delivered before, so an interrupted switch continues at the next start.
func (s *source) adoptFlag(ctx context.Context) error {
	current := flagRecord{s.folderID, s.rules.Flag}
	stored, err := s.loadFlag(ctx)
	if known, _ := s.link.flags.Load(s.channel.ID); err != nil && known == current {
		return nil // a channel that has run here also reconnects without the ODB
	}
	if err != nil {
		return fmt.Errorf("read which flag marks processed mail: %w", err)
	}
	if stored != current {
		if err := s.switchFlag(ctx, stored, current); err != nil {
			return err
		}
	}
	s.link.flags.Store(s.channel.ID, current)
	return nil
}

// loadFlag returns the zero value if there is no record.
func (s *source) loadFlag(ctx context.Context) (stored flagRecord, err error) {
	if s.channel.Cursor == nil {
		return stored, errors.New("imap.after=flag requires a cursor in the ODB")
	}
	ctx, cancel := context.WithTimeout(ctx, s.cursorWait())
	defer cancel()
	entries, err := s.channel.Cursor.Load(ctx)
	if err == nil && entries[flagKey] != nil {
		err = json.Unmarshal(entries[flagKey], &stored)
	}
	return stored, err
}

func (s *source) switchFlag(ctx context.Context, stored, current flagRecord) error {
	earlier, err := s.earlierFlag(ctx, stored)
	if err != nil {
		return fmt.Errorf("read the channel's earlier flag: %w", err)
	}
	if earlier != "" && !strings.EqualFold(earlier, current.Flag) {
		if err := s.session.do(ctx, func() error { return s.session.copyFlag(imap.Flag(earlier), imap.Flag(current.Flag)) }); err != nil {
			return fmt.Errorf("set the flag %s on the mail that has %s: %w", current.Flag, earlier, err)
		}
	}
	text, err := json.Marshal(current)
	if err == nil {
		err = s.channel.Cursor.Save(ctx, map[string][]byte{flagKey: text})
	}
	if err != nil {
		return fmt.Errorf("store which flag marks processed mail: %w", err)
	}
	return nil
}

// earlierFlag returns the flag with which the channel has marked mail in this folder, or "".
func (s *source) earlierFlag(ctx context.Context, stored flagRecord) (string, error) {
	if stored.Folder == s.folderID {
		return stored.Flag, nil
	}
	if stored.Folder != "" || s.channel.BeforeUpgrade == nil {
		return "", nil
	}
	spec, err := s.channel.BeforeUpgrade(ctx) // the previous release stored no record
	if err != nil || spec == nil {
		return "", err
	}
	before := struct {
		IMAP struct{ Folder, After, Flag string }
	}{}
	before.IMAP.Folder, before.IMAP.Flag = "INBOX", string(imap.FlagSeen) // its defaults
	if json.Unmarshal(spec, &before) != nil || before.IMAP.After != "flag" || before.IMAP.Folder != s.rules.Folder {
		return "", nil
	}
	return before.IMAP.Flag, nil
}

// copyFlag sets a flag on all mail that has another one.
func (s *session) copyFlag(from, to imap.Flag) error {
	uids, err := s.search(imap.SearchCriteria{Flag: []imap.Flag{from}, NotFlag: []imap.Flag{to}}, 0)
	if err != nil {
		return err
	}
	for chunk := range slices.Chunk(uids, flagChunk) {
		if err := s.flag(imap.UIDSetNum(chunk...), to); err != nil {
			return err
		}
	}
	return nil
}
