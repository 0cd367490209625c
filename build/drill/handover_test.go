//go:build linux

package drill_test

import "signalbox.internal/build/testkit"

// checkNoneFailed requires that operations on shared state succeed during online operations, such
// as an upgrade, and during a rolling restart unless the node has closed its port. Such operations
// also time out on an overloaded machine, so only the chaos tier checks this.
func (f findings) checkNoneFailed(c *cluster, ops []operation) {
	if !testkit.In(testkit.Chaos) {
		return
	}
	for _, op := range ops {
		switch code := codeOf(op.err); {
		case op.err != nil && c.available.overlap(op.begin, op.begin):
			f.add("request failed during an online operation", "%v", op)
		case code != "" && code != "draining" && c.draining.overlap(op.begin, op.begin):
			f.add("request failed during a rolling restart", "%v", op)
		}
	}
}
