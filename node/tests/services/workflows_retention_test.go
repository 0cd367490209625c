package services_test

import (
	"database/sql"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/node/wire/topicapi"
	"signalbox.internal/node/wire/workflowapi"
	"signalbox.internal/odb"
)

// expireRuns lets retention delete all runs.
func (s *shop) expireRuns() {
	s.T.Helper()
	testkit.Eventually(s.T, "all runs have finished", func() bool {
		open, err := s.API.Call(s.T.Context(), workflowapi.ListWorkflowRuns, workflowapi.ListWorkflowRunsInput{State: "open"})
		return err == nil && len(open.Items) == 0
	})
	db, err := sql.Open("sqlite3", "file:"+strings.TrimPrefix(s.dsn, "sqlite:")+"?_pragma=busy_timeout(60000)")
	s.text(nil, err)
	defer db.Close()
	s.text(db.Exec("UPDATE odb_workflow_run SET started_us = started_us - ?1, updated_us = updated_us - ?1", (91 * 24 * time.Hour).Microseconds()))
	s.text(s.API.Call(s.T.Context(), placementapi.FreeStorage, wire.None{}))
	kittest.WantText(s.T.(*testing.T), s.text(s.API.Call(s.T.Context(), workflowapi.ListWorkflowRuns, workflowapi.ListWorkflowRunsInput{})), `"items":[]`)
}

// retainedRecords returns what failed messages retain.
func (s *shop) retainedRecords() []odb.Once {
	s.T.Helper()
	all, err := s.openODB().ListOnces(s.T.Context(), odb.OnceQuery{After: "signalbox/retained/", Limit: 100})
	s.text(nil, err)
	return all
}

func TestUnresolvedMessageOutlivesItsRuns(t *testing.T) {
	t.Parallel()
	for name, recorded := range map[string]bool{"recorded by the call": true, "after a crash or an upgrade": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newShop(t)
			cids := []string{s.failOnTopic("orders", "letter"), s.failOnTopic("both", "signals"), s.fail("/order", "request", keyHeader, "k")}
			s.send("/order", "succeeded", 200, keyHeader, "k")
			if recorded { // this message has only found the run of another
				s.on("receipt", status(500))
				s.text(s.API.Call(t.Context(), topicapi.PublishOp, wire.WithNameAndBody("both", topicapi.Publish{ID: "second", Body: []byte(orderBody("signals"))})))
				s.awaitFailure(func(m messageapi.Message) bool { return m.Source == "second" })
				s.on("receipt")
			}
			for _, o := range s.retainedRecords() {
				if !recorded {
					s.text(nil, s.openODB().ChangeOnces(t.Context(), []odb.OnceChange{{To: odb.Once{Key: o.Key, Holder: o.Holder}}}))
				}
			}
			s.wantBooked("pay", "letter", 1)
			scans := s.count("scan", "signals")
			s.expireRuns()

			if recorded {
				kittest.WantText(t, s.send("/order", "request", 200, keyHeader, "k").Body, `"state":"deleted"`, `"started":false`)
				s.text(s.API.Call(t.Context(), messageapi.ResendMessages, wire.WithBody(messageapi.Resend{IDs: []string{s.awaitFailure(func(m messageapi.Message) bool { return m.Source == "second" }).ID}})))
			}
			for _, cid := range cids {
				s.resend(cid)
			}
			s.wantBooked("pay", "letter", 1)
			s.wantBooked("pay", "request", 1)
			s.wantBooked("scan", "signals", scans)
			kittest.WantText(t, s.text(s.API.Call(t.Context(), workflowapi.ListWorkflowRuns, workflowapi.ListWorkflowRunsInput{})), `"items":[]`)

			s.send("/order", "succeeded", 200, keyHeader, "k") // its ID has expired with its run
			s.wantBooked("pay", "succeeded", 2)
		})
	}
}
