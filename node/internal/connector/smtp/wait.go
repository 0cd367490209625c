package smtp

import (
	"time"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/api/failure"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/service"
)

// repairPoll is how soon a waiting job notices that it can log in again.
const repairPoll = 2 * time.Second

// loginPause returns how long a job waits after a failed login, or 0 for the hold's backoff. It is short only if
// another attempt contacts no server, because logins or token requests have a delay of their own.
func loginPause(err error) time.Duration {
	cause := failure.Classify(err)
	needsSignIn := cause.Is(base.CauseConsentMissing) || cause.Is(base.CauseConsentOutdated) || cause.Is(base.CauseConsentRevoked)
	if needsSignIn || cause.Is(base.CauseRefreshTokenCopied) || connector.IsLoginRejected(err) {
		return repairPoll
	}
	return 0
}

// healthReporter is a [connector.Host] that accepts a failure before its operation has ended.
type healthReporter interface {
	ReportFailure(seen *connector.Seen)
}

// reportWait shows why a job waits. No health check runs during the hold.
func (l *link) reportWait(c *service.Call, seen *connector.Seen) {
	if reporter, ok := l.host.(healthReporter); ok {
		reporter.ReportFailure(&connector.Seen{Err: c.MaskError(seen.Err), Down: seen.Down})
	}
}
