package imap

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/emersion/go-imap/v2"

	"signalbox.internal/node/internal/connector"
)

const cursorKey = "imap_position"

// position is the progress of a channel that does not change its folder.
type position struct {
	Folder   string    `json:"folder"` // identifies the server, the user and the folder
	Validity uint32    `json:"validity"`
	Last     imap.UID  `json:"last"`             // every mail up to this one is finished
	Started  time.Time `json:"started,omitzero"` // with start=new
	// Renumbered is set after a change of UIDVALIDITY. Only Started then separates old mail from new.
	Renumbered bool `json:"renumbered,omitempty"`
}

// resume loads the channel's position, or stores its first one.
func (s *source) resume(ctx context.Context, folder *imap.SelectData) error {
	if s.channel.Cursor == nil {
		return errors.New("imap.after=keep requires a cursor in the ODB")
	}
	entries, err := s.channel.Cursor.Load(ctx)
	if err != nil {
		return fmt.Errorf("read the channel's position: %w", err)
	}
	p := &s.position
	switch known := json.Unmarshal(entries[cursorKey], p) == nil && p.Folder == s.folderID; {
	case known && p.Validity == folder.UIDValidity:
		return nil
	case known:
		s.channel.ReportGap(fmt.Sprintf("the server has renumbered or recreated folder %s, so processed mail is delivered again, "+
			"and mail that the folder no longer has is missing; check the folder", s.rules.Folder))
		p.Last, p.Renumbered = 0, true
	case s.rules.Start == "new":
		*p = position{Started: s.channel.ClusterTime().UTC()}
		if p.Last, err = s.lastUID(ctx, folder); err != nil {
			return err
		}
	default:
		*p = position{}
	}
	p.Folder, p.Validity = s.folderID, folder.UIDValidity
	return p.save(ctx, s.channel.Cursor)
}

func (s *source) lastUID(ctx context.Context, folder *imap.SelectData) (last imap.UID, err error) {
	if folder.UIDNext > 0 {
		return folder.UIDNext - 1, nil
	}
	err = s.session.do(ctx, func() error {
		all, err := s.session.search(imap.SearchCriteria{}, 0)
		if len(all) > 0 {
			last = all[len(all)-1]
		}
		return err
	})
	return last, err
}

func (p *position) save(ctx context.Context, cursor connector.Cursor) error {
	text, err := json.Marshal(p)
	if err == nil {
		err = cursor.Save(ctx, map[string][]byte{cursorKey: text})
	}
	if err != nil {
		return fmt.Errorf("store the channel's position: %w", err)
	}
	return nil
}

// advance records a finished mail, and moves the position up to the first unfinished one.
func (s *source) advance(ctx context.Context, uid imap.UID) error {
	s.saving.Lock()
	defer s.saving.Unlock()
	s.mu.Lock()
	delete(s.open, uid)
	last := s.highest
	for other := range s.open {
		last = min(last, other-1)
	}
	if len(s.queue) > 0 {
		last = min(last, s.queue[0]-1)
	}
	s.mu.Unlock()
	if last <= s.position.Last {
		return nil
	}
	s.position.Last = last
	return s.position.save(ctx, s.channel.Cursor)
}
