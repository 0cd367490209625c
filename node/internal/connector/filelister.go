package connector

import (
	"context"

	"signalbox.internal/node/api/base"
)

// FileLister is a [Source] of files.
type FileLister interface {
	// ListFiles lists the unfinished files and changes nothing. It may run concurrently with Next.
	ListFiles(ctx context.Context, q FileQuery) (base.ChannelFiles, error)
}

// FileQuery selects the files of a channel.
type FileQuery struct {
	Channel string `json:"channel"`
	Search  string `json:"search"` // case-insensitive substring of the name
	Limit   int    `json:"limit"`  // per list
}
