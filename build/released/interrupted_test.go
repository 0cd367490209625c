package released_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/jobapi"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/outcomeapi"
	"signalbox.internal/node/wire/todoapi"
)

// interruptedFolder is a release's fixture of a node that was killed during the runs of two jobs. It also has
// incomplete mails and automatic certificates.
const interruptedFolder = "interrupted"

// TestInterruptedWork continues the samples in [interruptedFolder].
func TestInterruptedWork(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	for _, release := range releasesWith(t, interruptedFolder) {
		forEachVariant(t, filepath.Join(release, interruptedFolder), func(t *testing.T, v variant) {
			p := startPartner(t)
			dir := v.dataDirectory(t)
			prepareWithoutScheduler(t, v, dir, func(n *nodetest.Node) {
				checkDefinitions(t, n, v.fixture)
				if v.redeployed {
					regenerate(t, n, v.fixture, "notices", "reminders")
				}
				awaitGeneratedCode(t, n, !v.redeployed, "notices", "reminders")
				update(t, n, "outgoing", "keep.partner", object{"enabled": true, "url": p.url})
				update(t, n, "outgoing", "keep.outbox", object{"enabled": true, "port": p.smtpPort})
			})
			n := startAtReleaseDate(t, v.fixture, nodetest.Options{Dir: dir})
			checkMails(t, n, p, v)
			checkStoredCertificate(t, n, v.fixture)
			if v.file == backupFile { // the runs may have ended after the backup, so they are not repeated
				awaitJobRun(t, n, "reminders", "unknown")
				awaitJobRun(t, n, "nightly", "unknown")
				return
			}
			checkIntegrationJob(t, n, p, v)
			checkServiceJob(t, n)
		})
	}
}

// prepareWithoutScheduler runs a node that does not continue the runs of jobs, until prepare returns.
func prepareWithoutScheduler(t *testing.T, v variant, dir string, prepare func(*nodetest.Node)) {
	t.Helper()
	settings := readFile(t, dir, "node.toml")
	appendSettings(t, dir, "roles = \"server\"\n")
	n := startAtReleaseDate(t, v.fixture, nodetest.Options{Dir: dir})
	prepare(n)
	must(t, n.Stop())
	must(t, os.WriteFile(filepath.Join(dir, "node.toml"), settings, 0o600))
}

// checkMails decides the mails of notices. The server has confirmed N1, not confirmed N2 and N4, and rejected
// one of the two recipients of N3.
func checkMails(t *testing.T, n *nodetest.Node, p *partner, v variant) {
	t.Helper()
	unknown, err := n.API.Call(t.Context(), outcomeapi.ListOnce, outcomeapi.ListOnceInput{Lost: true, Service: "notices.run"})
	if err != nil || len(unknown.Items) != 2 {
		t.Fatalf("the unknown outcomes are %+v, %v, want two", unknown.Items, err)
	}
	slices.SortFunc(unknown.Items, func(a, b outcomeapi.OnceRecord) int { return a.At.Compare(b.At) })
	decided, err := n.API.Call(t.Context(), outcomeapi.SettleOnce, wire.WithBody(outcomeapi.OnceDecision{Key: unknown.Items[0].Key}))
	must(t, err)
	kittest.SendRestored(t, n.API, decided.Resent)
	decided, err = n.API.Call(t.Context(), outcomeapi.ReleaseOnce, wire.WithBody(outcomeapi.OnceDecision{Key: unknown.Items[1].Key}))
	must(t, err)
	kittest.SendRestored(t, n.API, decided.Resent)
	resent := p.expect(t, "mail ", "Notice N4 to dan@example.com,desk@example.com")[0]
	if first := releasedDelivery(t, v.fixture, "partner.log", resent.text); resent != first {
		t.Errorf("the resent mail is %q, want %q", resent, first)
	}

	_, err = n.API.Call(t.Context(), messageapi.ResendMessages, wire.WithBody(messageapi.Resend{IDs: rejectedRecords(t, n, "notices.run", 1), OverwriteNewer: v.file == backupFile}))
	must(t, err)
	p.expect(t, "mail ", "Notice N3 to late@example.com")
	rejectedRecords(t, n, "notices.run", 0)
}

// awaitJobRun waits until the only run of a job has a state.
func awaitJobRun(t *testing.T, n *nodetest.Node, job, state string) {
	t.Helper()
	testkit.Succeeds(t, func() error {
		runs, err := n.API.Call(t.Context(), jobapi.ListRuns, jobapi.ListRunsInput{Job: job})
		if err == nil && (len(runs.Items) != 1 || runs.Items[0].State != state) {
			return fmt.Errorf("the runs of %s are %+v, want one that is %s", job, runs.Items, state)
		}
		return err
	})
}

// checkIntegrationJob expects the run of reminders to continue at R3, whose request had no response.
func checkIntegrationJob(t *testing.T, n *nodetest.Node, p *partner, v variant) {
	t.Helper()
	awaitJobRun(t, n, "reminders", "done")
	log := "partner.log"
	if v.file == replicatedBox {
		log = "partner-replicated.log"
	}
	repeated := p.expect(t, "/reminders ", `{"no":"R3"}`, `{"no":"R4"}`, `{"no":"R5"}`)[0]
	if first := releasedDelivery(t, v.fixture, log, repeated.text); repeated != first {
		t.Errorf("the repeated request is %q, want %q", repeated, first)
	}
}

// checkServiceJob expects the run of nightly, whose request had no response, to wait for an operator.
func checkServiceJob(t *testing.T, n *nodetest.Node) {
	t.Helper()
	awaitJobRun(t, n, "nightly", "unknown")
	awaitTodo(t, n, todoapi.KindJobRun, "nightly")
}
