package cli_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/channelapi"
)

const tableChannel = `{kind: channel, name: new rows, spec: {transport: sql, connection: erp, service: call, sql: {mode: position, table: orders, every: 20ms, start: newest}}}`

func TestTodoCommandsResumeATable(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	testkit.NoRerun(t)
	t.Parallel()
	d := newTodoDesk(t, nodetest.Options{})
	d.Apply("{kind: outgoing, name: erp, spec: {type: sql, driver: sqlite, database: erp.sqlite}}")
	d.Deploy("erp", `import { service } from "@signalbox/sdk";
export const exec = service({ name: "erp.exec", handle: (ctx, sql: any) => ctx.conn.sql("erp").exec(sql) });`)
	exec := func(sql string) {
		d.signalbox("invoke", "erp.exec", "-d", string(kittest.Must(json.Marshal(sql))(t)))
	}
	exec("CREATE TABLE orders (id INTEGER PRIMARY KEY, path TEXT)")
	exec("INSERT INTO orders (path) VALUES ('old'), ('old'), ('old')")
	d.Apply(tableChannel)
	d.awaitConsumer("new rows", func(c channelapi.ChannelSummary) bool { return c.State == channelapi.ChannelUp })

	// Nothing shows when the channel has seen the empty table, so it is refilled until the channel stops.
	testkit.Eventually(t, "the channel asks", func() bool {
		if strings.Contains(d.signalbox("todo"), "have restarted") {
			return true
		}
		exec("DELETE FROM orders")
		d.signalbox("consumers")
		exec("INSERT INTO orders (path) VALUES ('new')")
		return false
	})
	exec("INSERT INTO orders (path) VALUES ('new'), ('new'), ('new')")
	kittest.Check(t, d.Stop())
	d.Node = nodetest.Start(t, nodetest.Options{Dir: d.Dir})
	d.await("position_reset resume new rows 1")
	d.awaitConsumer("new rows", func(c channelapi.ChannelSummary) bool {
		return c.State == channelapi.ChannelPaused && c.Cause.Is(base.CausePositionReset)
	})
	d.wantEffects(map[string]int{})

	start, saved := d.printed("resume new rows", "--from start"), d.printed("resume new rows", "--from saved")
	d.enter(command.ExitDone, start)
	d.enter(command.ExitConflict, saved)
	d.await()
	d.wantEffects(map[string]int{"new": 4})
}

func (d *todoDesk) awaitConsumer(name string, holds func(channelapi.ChannelSummary) bool) {
	d.t.Helper()
	testkit.Succeeds(d.t, func() error {
		all, err := d.API.Call(d.t.Context(), channelapi.ListConsumers, wire.None{})
		for _, c := range all.Channels {
			if c.Channel == name && holds(c) {
				return nil
			}
		}
		return fmt.Errorf("the consumers are %+v, %w", all, err)
	})
}
