package connector

import (
	"context"

	"signalbox.internal/node/api/base"
)

// Browser is a [Link] whose remote system has a tree of variables.
type Browser interface {
	// Browse returns a page of at most q.Limit children, which must be positive. It can return a
	// partial result with an error.
	Browse(ctx context.Context, q base.BrowseRequest) (base.BrowseResult, error)
}
