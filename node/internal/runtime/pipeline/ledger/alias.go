package ledger

import (
	"context"
	"fmt"
	"time"

	"signalbox.internal/odb"
)

// A failed file that is corrected and resent retains its message ID only until the resend is interrupted. Its
// source then derives another ID from the new size and time. An alias leads from those to the original run.

// findHeader reads the header of an attempt's run, and sets a.stored. It follows and stores aliases.
func (l *Ledger) findHeader(ctx context.Context, a *attempt) (h header, err error) {
	cursor := progressCursor(a.integration)
	if a.stored, err = l.read(ctx, cursor, headerID(a.key), &h); err != nil || a.file == "" {
		return h, err
	}
	var aliases []string
	if !a.stored {
		if _, err = l.read(ctx, cursor, headerID(a.fileKey()), &h); err != nil {
			return h, err
		}
	}
	if h.Alias != "" {
		aliases, a.key, h = append(aliases, a.key), h.Alias, header{}
		if a.stored, err = l.read(ctx, cursor, headerID(a.key), &h); err != nil {
			return h, err
		}
	}
	h.Checksum, h.FileMessage = a.Checksum, a.FileMessage // the file may have been corrected or copied
	if a.call.RepeatID != "" {
		aliases = append(aliases, a.fileKey())
	}
	for _, key := range aliases {
		if key != a.key && err == nil {
			err = l.storeAlias(ctx, a, key, a.key)
		}
	}
	return h, err
}

func (l *Ledger) storeAlias(ctx context.Context, a *attempt, from, to string) error {
	alias := header{Alias: to, Service: a.Service, Updated: l.cfg.Now()}
	return l.write(ctx, progressCursor(a.integration), []odb.CursorEntry{entryOf(headerID(from), alias)})
}

// fileKey identifies the current content of an attempt's file.
func (a *attempt) fileKey() string {
	file, _ := a.call.Message.Meta["file"].(map[string]any)
	modified, _ := file["modified"].(time.Time)
	return digest(a.integration, a.channelID, a.file, fmt.Sprint(file["size"], modified.UnixNano()))
}
