package tests_test

import (
	"errors"
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/ops/health"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/alertapi"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/statusapi"
)

// beforeAlerts is the last release without health and alerts.
const beforeAlerts = "55ddaa26"

// A cluster of an earlier release is upgraded node by node while a partner is down.
func TestAlertsDuringAnUpgrade(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	a := newAlerting(t)
	f := nodetest.NewFleet(t, nodetest.FleetConfig{Binary: testkit.BinaryOf(t, beforeAlerts), Older: true, Nodes: 3, ODB: "replicated"})
	t.Cleanup(func() {
		if t.Failed() {
			f.TellLogs()
		}
	})
	first := f.Boxes[0]
	apply := func(text string) error {
		_, err := first.API.Call(t.Context(), projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: []projectapi.Document{{Name: "alerts.yaml", Text: text}}}))
		return err
	}
	upgrade := func(b *nodetest.Box) {
		t.Helper()
		testkit.Succeeds(t, func() error {
			g, err := first.API.Call(t.Context(), placementapi.ShowODBGroup, wire.None{})
			if err == nil && g.Spare != 1 {
				err = fmt.Errorf("the replica group is %+v", g)
			}
			return err
		})
		for _, other := range f.Boxes { // the restart changes its ports, so only it can reconnect
			awaitStoredAddress(t, b.Dir, strings.TrimPrefix(other.Control, "https://"))
		}
		if err := b.Stop(); err != nil {
			t.Fatal(err)
		}
		b.Start()
	}
	a.down.Store("erp", true)
	testkit.Succeeds(t, func() error { return apply(a.connection("erp")) })
	binary := kittest.Binary(t)
	f.Upgrade(binary)
	upgrade(first)

	const old = "node box2 runs an earlier release; node box3 runs an earlier release"
	testkit.Succeeds(t, func() error {
		s, err := first.API.Call(t.Context(), statusapi.GetStatus, wire.None{})
		if err != nil {
			return err
		}
		h := s.Health
		nodeDown := slices.ContainsFunc(h.Findings, func(f healthapi.Finding) bool { return f.Condition == "node_down" })
		if nodeDown || h.State != healthapi.HealthCritical || health.WhyUnchecked(h.Gaps, "connection_down", "outgoing/erp") != old {
			return fmt.Errorf("the health is %+v, want the connection, and the old nodes up but unchecked", *h)
		}
		return nil
	})
	for _, text := range []string{a.notifier(), immediateRule} {
		testkit.Succeeds(t, func() error {
			if err, want := apply(text), "not supported by node box2, node box3"; err == nil || !strings.Contains(err.Error(), want) {
				return fmt.Errorf("apply returned %w, want %q", err, want)
			}
			return nil
		})
	}

	// The built-in rule fires. Its alert cannot resolve while the old nodes may see the partner down.
	alert := awaitAlertOf(t, first.API, "outgoing/erp", func(a alertapi.Alert) bool { return a.Unchecked == "" })
	a.down.Delete("erp")
	awaitAlertOf(t, first.API, "outgoing/erp", func(a alertapi.Alert) bool { return a.ID == alert.ID && a.Unchecked == old })
	testkit.Succeeds(t, func() error {
		out, err := exec.CommandContext(t.Context(), binary, "alerts", "--dir", first.Dir).CombinedOutput()
		if want := "connection-down on outgoing/erp stays open until it can be checked again: " + old; !strings.Contains(string(out), want) {
			return errors.Join(err, fmt.Errorf("signalbox alerts printed %q, want %q", out, want))
		}
		return nil
	})
	a.down.Store("erp", true)
	if _, err := first.API.Call(t.Context(), alertapi.AcknowledgeAlert, wire.ID{ID: alert.ID}); err != nil {
		t.Fatal(err)
	}

	upgrade(f.Boxes[1])
	upgrade(f.Boxes[2])
	testkit.Succeeds(t, func() error { return apply(a.notifier()) })
	for _, b := range f.Boxes {
		awaitAlertOf(t, b.API, "outgoing/erp", func(a alertapi.Alert) bool {
			return a.ID == alert.ID && a.AcknowledgedBy != "" && a.Unchecked == "" && notified(a)
		})
	}

	// After a restart, an incident that has not been observed again stays open for a minute. The
	// delay of this second alert spans the evaluations that observe the first.
	a.down.Store("crm", true)
	testkit.Succeeds(t, func() error {
		return apply(a.connection("crm") + "- {kind: alert, name: connection-down, spec: {condition: connection_down, severity: critical, for: 10s}}")
	})
	a.await("firing outgoing/erp", "firing outgoing/crm")
	a.down.Delete("erp")
	if got := a.await("firing outgoing/erp", "firing outgoing/crm", "resolved outgoing/erp"); got[0].Incident != alert.ID || got[2].Incident != alert.ID {
		t.Errorf("notifications = %+v, want the incident %s", got, alert.ID)
	}
}
