package operations_test

import (
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/alertapi"
	"signalbox.internal/node/wire/connectionapi"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/statusapi"
)

func TestConnectionFailuresHaveCauses(t *testing.T) {
	ctx, n := t.Context(), startHealthNode(t, nodetest.Options{})
	plain, secure, stopped := httptest.NewServer(http.NotFoundHandler()), httptest.NewTLSServer(http.NotFoundHandler()), httptest.NewServer(nil)
	defer plain.Close()
	defer secure.Close()
	stopped.Close()
	_, port, _ := net.SplitHostPort(stopped.Listener.Addr().String())
	const allow = `,"allow":["127.0.0.1"]}`
	host := `"host":"127.0.0.1","port":` + port
	for spec, want := range map[string]string{
		`{"type":"http","url":"` + plain.URL + `"}`:                                       base.CauseAddressBlocked,
		`{"type":"http","url":"` + stopped.URL + `"` + allow:                              base.CauseConnectionRefused,
		`{"type":"http","url":"` + secure.URL + `"` + allow:                               base.CauseTLSUntrusted,
		`{"type":"http","url":"https://` + plain.Listener.Addr().String() + `"` + allow:   base.CauseTLSNotOffered,
		`{"type":"sql","driver":"postgres","database":"a","username":"a",` + host + allow: base.CauseConnectionRefused,
		`{"type":"sql","driver":"mysql","database":"a","username":"a",` + host + "}":      base.CauseAddressBlocked,
		`{"type":"smtp",` + host + allow:                                                  base.CauseConnectionRefused,
		`{"type":"ftp","username":"a",` + host + "}":                                      base.CauseAddressBlocked,
	} {
		got, err := n.API.Call(ctx, connectionapi.TestConnectionOp, wire.WithBody(connectionapi.TestConnection{Name: "draft", Spec: json.RawMessage(spec)}))
		if err != nil || !got.Cause.Is(want) {
			t.Errorf("%s: got %+v for %q (%v), want %s", spec, got.Cause, got.Error, err, want)
		}
	}

	kittest.Define(t, n, "outgoing", "erp", map[string]any{"type": "http", "url": plain.URL})
	ping := kittest.Must(n.API.Call(ctx, connectionapi.PingOp, connectionapi.PingInput{Kind: "outgoing", Name: "erp"}))(t)
	finding := expect(t, n, healthapi.HealthCritical, "connection-down outgoing/erp").Findings[0]
	for _, cause := range []*base.Cause{ping.Cause, finding.Cause, kittest.Must(n.API.List(ctx, statusapi.ListConnections, statusapi.ListConnectionsInput{}))(t)[0].Cause} {
		if !cause.Is(base.CauseAddressBlocked) || cause.Params["address"] != "127.0.0.1" {
			t.Errorf("got %+v, want the blocked address", cause)
		}
	}

	n.Deploy("causes", pausedServices)
	n.Apply("{kind: channel, name: send, spec: {path: /send, method: POST, service: send}}")
	n.Do(http.MethodPost, "/send", "{}", "Content-Type", "application/json")
	testkit.Succeeds(t, func() error {
		list, err := n.API.Call(ctx, messageapi.ListMessages, messageapi.MessageQuery{Service: "send"})
		if err != nil || len(list.Items) == 0 || !list.Items[0].Diagnosis.Is(base.CauseAddressBlocked) || list.Items[0].Diagnosis.Params["connection"] != "erp" {
			return fmt.Errorf("got the messages %+v (%w), want one that names the connection", list.Items, err)
		}
		return nil
	})
}

func TestBrokenNotifierAndLocalBackupAreFindings(t *testing.T) {
	ctx, n := t.Context(), startHealthNode(t, nodetest.Options{})
	var works atomic.Bool
	hook := kittest.Serve(t, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if !works.Load() {
			w.WriteHeader(http.StatusBadGateway)
		}
	}))
	kittest.Define(t, n, "notifier", "hook", map[string]any{"type": "webhook", "url": hook, "allow": []string{"127.0.0.1"}})
	n.Apply(`[{kind: outgoing, name: disk, spec: {type: folder, folder: {root: backups}}},
{kind: backup, name: nightly, spec: {connection: disk, cron: '0 0 29 2 *', passphrase: umbrella-kiosk-17-lantern}},
{kind: alert, name: backup-local, spec: {condition: backup_local}},
{kind: alert, name: notifier-failed, spec: {condition: notifier_failed}}]`)

	// The replaced rules fire at once, so the notifier fails on a real alert.
	expect(t, n, healthapi.HealthWarning, "notifier-failed notifier/hook", "backup-local backup/nightly")
	testkit.Succeeds(t, func() error {
		alerts, err := n.API.Call(ctx, alertapi.ListAlerts, wire.None{})
		for _, a := range alerts.Items {
			if a.Object == "notifier/hook" && a.Cause.Is(base.CauseServerError) {
				return nil
			}
		}
		return fmt.Errorf("got the alerts %+v (%w), want one with a cause", alerts.Items, err)
	})
	works.Store(true)
	expect(t, n, healthapi.HealthWarning, "backup-local backup/nightly")
}
