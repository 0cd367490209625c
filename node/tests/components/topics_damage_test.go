package components_test

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/config"
	"signalbox.internal/node/internal/storage/pause"
	"signalbox.internal/node/internal/storage/placement"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/node/wire/topicapi"
	"signalbox.internal/odb"
)

func TestDamagedPageStaysLocal(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	testkit.NoRerun(t)
	testkit.Sequential(t)
	t.Parallel()
	const total = 40
	ctx, n := t.Context(), nodetest.Start(t, nodetest.Options{})
	check := func(errs ...error) {
		t.Helper()
		if err := errors.Join(errs...); err != nil {
			t.Fatal(err)
		}
	}
	zeroPage := func(content []byte) {
		path := filepath.Join(n.Dir, "odb.sqlite")
		image, err := os.ReadFile(path)
		check(err)
		clear(image[bytes.LastIndex(image, content)/1024*1024:][:1024])
		check(os.WriteFile(path, image, 0o600))
	}
	salvage := func() odb.SalvageReport {
		cfg, _, err := config.Load(n.Dir, nil, nil)
		check(err)
		stopped, err := placement.OpenStopped(cfg, slog.New(slog.DiscardHandler))
		check(err)
		report, err := stopped.Salvage(ctx, false)
		check(err, stopped.Close())
		return report
	}
	p := deployServices(t, n, fmt.Sprintf(billingChannel, false))
	for i := range total {
		_, err := n.API.Call(ctx, topicapi.PublishOp, wire.WithNameAndBody("orders", topicapi.Publish{Body: fmt.Appendf(nil, `{"n":%d,"pad":"%400s"}`, i, "")}))
		check(err)
	}
	db, queue, _ := storedKeys(t, n)
	stored, err := db.ReadQueue(ctx, odb.QueueQuery{Queue: queue})
	_, onceErr := db.BeginOnce(ctx, "payment", "holder of the payment", time.Hour, false)
	check(err, onceErr, db.Close(), n.Stop())
	zeroPage(stored[total/2].Body)

	n = nodetest.Start(t, nodetest.Options{Dir: n.Dir})
	n.Apply(fmt.Sprintf(billingChannel, true))
	publishOrder(t, n, "after the damage")
	p.await(t, "billing", total)
	awaitSubscription(t, n, "billing", func(s topicapi.Subscription) bool { return s.Depth == 1 })
	nodetest.Eventually(t, func() error {
		status, err := n.API.Call(ctx, statusapi.GetStatus, wire.None{})
		if text := fmt.Sprintf("%+v", status.Health); !strings.Contains(text, "The ODB file is damaged") || !strings.Contains(text, "(1 so far)") {
			return fmt.Errorf("the health is %s, %w", text, err)
		}
		return nil
	})
	failed := map[string]error{}
	_, failed["purge"] = n.API.Call(ctx, topicapi.PurgeSubscription, topicapi.PurgeSubscriptionInput{ID: queue})
	_, failed["purge --unreadable"] = n.API.Call(ctx, topicapi.PurgeSubscription, topicapi.PurgeSubscriptionInput{ID: queue, Unreadable: true})
	_, failed["backup"] = n.API.Backup(ctx, "a long enough passphrase", io.Discard)
	_, failed["copy"] = n.API.CopyODB(ctx, "sqlite:copy.sqlite", func(placementapi.CopyStep) {})
	for name, err := range failed {
		if !strings.Contains(fmt.Sprint(err), "signalbox odb salvage") {
			t.Errorf("%s: %v", name, err)
		}
	}
	check(n.Stop())
	if r := salvage(); r.Paused || len(r.Channels) != 1 || r.Channels[0] != (odb.ChannelLoss{ID: queue, Name: "billing", Messages: 1}) {
		t.Errorf("the report is %+v", r)
	}
	zeroPage([]byte("holder of the payment"))
	report := salvage()
	n = nodetest.Start(t, nodetest.Options{Dir: n.Dir})
	db, _, left := storedKeys(t, n)
	if state, err := (pause.Stopped{Dir: n.Dir, ODB: db}).Read(ctx); err != nil || !state.Active() {
		t.Errorf("the pause is %+v, %v after %+v", state, err, report)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.reports) != total || len(left) > 0 {
		t.Errorf("the partner has received %d messages, and %d are waiting; want %d and none", len(p.reports), len(left), total)
	}
}

// With damaged counters and once records, other messages are delivered and none becomes a dead letter.
func TestDamagedRecordsLoseNoMessages(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	testkit.NoRerun(t)
	testkit.Sequential(t)
	t.Parallel()
	const payChannel = "kind: channel\nname: billing\nspec: {transport: topic, topic: {name: orders}, service: t.once, attempts: 1, enabled: %t}\n"
	ctx, n := t.Context(), nodetest.Start(t, nodetest.Options{})
	check := func(errs ...error) {
		t.Helper()
		if err := errors.Join(errs...); err != nil {
			t.Fatal(err)
		}
	}
	deployServices(t, n, fmt.Sprintf(payChannel, false))
	for _, body := range []string{`{}`, `{}`, `{}`, `{"key":"payment"}`} {
		_, err := n.API.Call(ctx, topicapi.PublishOp, wire.WithNameAndBody("orders", topicapi.Publish{Body: []byte(body)}))
		check(err)
	}
	db, queue, _ := storedKeys(t, n)
	stored, err := db.ReadQueue(ctx, odb.QueueQuery{Queue: queue})
	_, onceErr := db.BeginOnce(ctx, "payment", "holder of the payment", time.Hour, false)
	check(err, onceErr, db.Close(), n.Stop())
	path := filepath.Join(n.Dir, "odb.sqlite")
	image, err := os.ReadFile(path)
	check(err)
	image[bytes.LastIndex(image, stored[1].Body)+len(stored[1].Body)-1]++ // the row stays well-formed
	for _, text := range []string{"holder of the payment", queue + "orders"} {
		clear(image[bytes.LastIndex(image, []byte(text))/1024*1024:][:1024])
	}
	check(os.WriteFile(path, image, 0o600))

	n = nodetest.Start(t, nodetest.Options{Dir: n.Dir})
	n.Apply(fmt.Sprintf(payChannel, true))
	testkit.Eventually(t, "the waiting payment", func() bool {
		all, _ := n.API.List(ctx, statusapi.ListProblems, wire.None{})
		return strings.Contains(fmt.Sprint(all), "once record: the ODB file is damaged")
	})
	awaitSubscription(t, n, "billing", func(s topicapi.Subscription) bool { return s.Depth == 2 && s.DeadLetters == 0 })
	cfg, _, err := config.Load(n.Dir, nil, nil)
	check(err, n.Stop())
	stopped, err := placement.OpenStopped(cfg, slog.New(slog.DiscardHandler))
	check(err)
	r, err := stopped.Salvage(ctx, true)
	if check(err, stopped.Close()); len(r.Channels) != 1 || r.Channels[0] != (odb.ChannelLoss{ID: queue, Name: "billing", Messages: 1}) {
		t.Errorf("the report is %+v", r)
	}
}
