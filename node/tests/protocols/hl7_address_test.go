package protocols_test

import (
	"fmt"
	"path/filepath"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

// The admin API rejects such a conflict, so the test writes it to the ODB.
func TestOlderChannelRetainsItsPort(t *testing.T) {
	t.Parallel()
	o := nodetest.Options{Dir: t.TempDir()}
	n, _ := startWard(t, o)
	address := listen(t, n, "router", "", "")
	kittest.Check(t, n.Stop())

	db := kittest.Must(sqldb.Open(t.Context(), sqldb.Config{DSN: "sqlite:" + filepath.Join(o.Dir, "odb.sqlite")}))(t)
	spec := kittest.Must(odb.Decode("channel", fmt.Appendf(nil, `{"transport":"tcp","body":"hl7","service":"signalbox.echo","tcp":{"listen":%q}}`, address)))(t)
	newer := odb.Change{Op: odb.Create, Kind: "channel", Name: "archive", Spec: kittest.Must(odb.Encode(spec))(t)}
	kittest.Must(db.Apply(t.Context(), odb.ChangeSet{Actor: odb.Actor{Name: "test", Source: "cli"}, Changes: []odb.Change{newer}}))(t)
	kittest.Check(t, db.Close())

	n, w := startWard(t, o)
	kittest.AwaitProblem(t, n, "the older channel router uses that port")
	p := dial(t, address)
	p.send(admit("1", "Doe"))
	p.expect("MSA|AA|1")
	w.await(t, "Doe")

	n.Apply(channelYAML("router", testkit.Address(t), "", ""))
	p.expectClosed()
	p = dial(t, address)
	p.send(admit("2", "Roe"))
	p.expect("|2")
	w.await(t, "Doe")
}
