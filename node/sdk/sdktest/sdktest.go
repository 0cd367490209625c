// Package sdktest runs Go services in tests the way a node runs them: through
// the production invoker, with the same validation, deadline and containment.
//
// It offers [New], which takes the services under test and fakes for whatever
// else they use. It imports node/service, and belongs in tests.
package sdktest

import (
	"context"
	"encoding/json"
	"maps"
	"testing"

	"signalbox.internal/node/internal/payload/fileops"
	"signalbox.internal/node/internal/platform/pgp"
	"signalbox.internal/node/service"
	"signalbox.internal/node/trace"
)

// Fakes stand in for what a service uses: host operations by name, such as
// "http.request" or "sql.query".
type Fakes map[string]service.Operation

// Kit invokes the services under test.
type Kit struct {
	t     testing.TB
	inv   *service.Invoker
	job   *service.Job
	blobs *service.Blobs
	keys  *keyRecorder

	message *service.Message
}

// New returns a kit with these services and nothing else; what they use beyond
// the built-in library must be in fakes. PGP works without keys: any name is one.
func New(t testing.TB, fakes Fakes, services ...service.Service) *Kit {
	t.Helper()
	p, err := service.Prepare(service.Compiled("under test", services...))
	if err != nil {
		t.Fatalf("prepare services: %v", err)
	}
	ops := pgp.FakeOperations()
	maps.Copy(ops, fakes)
	host, err := service.NewHost(ops, fileops.Operations(""))
	if err != nil {
		t.Fatalf("set up fakes: %v", err)
	}
	reg := service.NewRegistry()
	var bindings []service.Binding
	for _, name := range p.Names() {
		bindings = append(bindings, service.Binding{Name: name, From: p, Settings: service.Settings{ValidateOutput: true}})
	}
	if err := reg.Switch(bindings); err != nil {
		t.Fatalf("set up services: %v", err)
	}
	blobs := service.NewBlobs(nil)
	t.Cleanup(func() {
		blobs.Close()
		reg.Close()
		p.Release()
	})
	keys := &keyRecorder{}
	return &Kit{t: t, blobs: blobs, keys: keys, inv: service.NewInvoker(service.Config{Registry: reg, Host: host, Tracer: trace.New(keys)})}
}

// ByJob returns a kit like this one whose calls are runs of a job.
func (k *Kit) ByJob(job service.Job) *Kit {
	return &Kit{t: k.t, blobs: k.blobs, keys: k.keys, inv: k.inv, job: &job}
}

// ByMessage returns a kit like this one whose calls come from a channel's message. Its Meta has one
// entry named after the transport, such as {"amqp": sdk.AMQPInfo{…}}.
func (k *Kit) ByMessage(m service.Message) *Kit {
	other := *k
	other.message = &m
	return &other
}

// Invoke calls a service and decodes its answer into out; the error is a
// *service.Error. input is anything that encodes to JSON.
func (k *Kit) Invoke(name string, input, out any) error {
	k.t.Helper()
	_, result, err := k.call(name, input)
	if err != nil {
		return err
	}
	if out == nil {
		return nil
	}
	if err := json.Unmarshal(result, out); err != nil {
		k.t.Fatalf("decode answer of %s %s: %v", name, result, err)
	}
	return nil
}

func (k *Kit) call(name string, input any) (*service.Call, []byte, error) {
	k.t.Helper()
	in, err := json.Marshal(input)
	if err != nil {
		k.t.Fatalf("encode input of %s: %v", name, err)
	}
	c := &service.Call{CID: "test", Service: name, Channel: "test", Input: in, Job: k.job, Message: k.message, Blobs: k.blobs}
	result, err := k.inv.Invoke(context.Background(), c)
	return c, result, err
}
