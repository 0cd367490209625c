package nodes

import (
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/node/wire/restartapi"
)

// describeWork names a node's running work. Without a report, only the requests are known.
func describeWork(work *base.RunningWork, requests int64) string {
	switch {
	case work == nil:
		return screen.Plural(requests, "request") + " in flight and an unknown amount of other work"
	case work.Count == 0:
		return "no running work"
	}
	return "running work: " + screen.Clean(work.Describe())
}

// workCount is a node's cell in a table.
func workCount(n nodeapi.Node) any {
	if n.Work == nil {
		return "unknown"
	}
	return n.Work.Count
}

// isIdle reports whether a node has finished all the work that it reports.
func isIdle(n nodeapi.Node) bool {
	return !n.Ready && n.InFlight == 0 && (n.Work == nil || n.Work.Count == 0)
}

// drainingText describes what a restart is waiting for.
func drainingText(s restartapi.RestartStep, interrupt bool) string {
	if interrupt && s.Work != nil && s.Work.Count > 0 {
		return "interrupting " + screen.Clean(s.Work.Describe())
	}
	return describeWork(s.Work, s.InFlight)
}
