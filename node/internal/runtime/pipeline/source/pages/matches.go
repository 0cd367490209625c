package pages

import (
	"signalbox.internal/node/internal/payload/verdict"
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/source/prefetch"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// Matches yields the pages of a lookup's request, which must have paging. Its first response is judged as that of a
// lookup, so the status 404 means that nothing matches.
func Matches(run *pipeline.Run, options *Options, request *value.Object, match verdict.Match) prefetch.Lists {
	own := *run
	own.Mirrors, own.MirrorKeys = false, nil // those concern the source's records
	p := newPager(&own, options, request)
	p.match = &match
	return p.all
}
