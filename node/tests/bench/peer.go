package bench

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"log/slog"
	"net"
	"net/http"
	"os"
	"os/signal"
	"syscall"

	"signalbox.internal/node"
	"signalbox.internal/node/api"
	"signalbox.internal/node/config"
	"signalbox.internal/node/internal/ops/bootstrap"
	"signalbox.internal/node/resources"
	"signalbox.internal/node/sdk"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/serviceapi"
)

// peer plays one of the programs that are measured:
//
//	peer bare PORT   a bare net/http handler that answers the Go service's bytes
//	peer node DIR    a whole node with the Go service compiled in
//	peer blind DIR   the same, which notes nothing of what passes it
//	peer deaf DIR    the node of a folder, which heeds no hints
//	peer far KEYS    the server behind all balancers that are compared
//	peer near KEYS ADDRESS ADDRESS
//	                 our balancer, which hands on to it, plain and by TLS
func peer(args []string) error {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, os.Interrupt)
	defer stop()
	switch {
	case len(args) == 4 && args[0] == "near":
		return nearNode(ctx, args[1], args[2], args[3])
	case len(args) != 2:
		return errors.New("usage: bench peer bare PORT | bench peer node DIR | bench peer blind DIR | bench peer deaf DIR | bench peer far KEYS | bench peer near KEYS ADDRESS ADDRESS")
	case args[0] == "bare":
		return bare(ctx, args[1])
	case args[0] == "deaf":
		return deafNode(ctx, args[1])
	case args[0] == "far":
		return farNode(ctx, args[1])
	}
	return benchNode(ctx, args[1], args[0] == "blind")
}

type benchOrder struct {
	ID   string `json:"id"`
	Qty  int    `json:"qty"`
	Note string `json:"note,omitempty"`
}

type benchAnswer struct {
	ID       string `json:"id"`
	Qty      int    `json:"qty"`
	Accepted bool   `json:"accepted"`
}

type benchCurrency struct {
	Currency string `json:"currency"`
}

type benchRate struct {
	Rate float64 `json:"rate"`
}

// bareAnswer is what the Go service answers to goRequest.
const bareAnswer = `{"id":"A-1","qty":3,"accepted":true}`

func bare(ctx context.Context, port string) error {
	body := []byte(bareAnswer)
	h := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		w.Header().Set("Content-Type", "application/json")
		_, _ = w.Write(body)
	})
	srv := &http.Server{Handler: h} //nolint:gosec // a peer of a benchmark on loopback
	defer context.AfterFunc(ctx, func() { _ = srv.Close() })()
	var lc net.ListenConfig
	l, err := lc.Listen(ctx, "tcp", "127.0.0.1:"+port)
	if err != nil {
		return err
	}
	if err := srv.Serve(l); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}

func benchModule() (service.Module, error) {
	accept, err := sdk.Func("bench.accept", func(_ *sdk.Ctx, o *benchOrder) (*benchAnswer, error) {
		return &benchAnswer{ID: o.ID, Qty: o.Qty, Accepted: true}, nil
	})
	rate, err2 := sdk.Func("bench.rate", func(_ *sdk.Ctx, in *benchCurrency) (*benchRate, error) {
		if in.Currency == "PLN" {
			return &benchRate{Rate: 0.25}, nil
		}
		return &benchRate{Rate: 1}, nil
	})
	return sdk.NewModule("bench", []service.Service{accept, rate}, err, err2)
}

const benchDefinitions = `kind: security
name: bench
spec: {type: apikey, key: ` + benchKey + `}
---
kind: channel
name: bench
spec: {method: POST, path: /bench, service: bench.accept, security: [bench]}
---
kind: channel
name: order
spec: {method: POST, path: /order, service: bench.order}
`

// benchNode runs a node, deploys the measured services and prints its ready line.
func benchNode(ctx context.Context, dir string, blind bool) error {
	resources.NewMemory().Tune(true, true)
	values := map[string]string{"name": "bench", "traffic": "127.0.0.1:0", "control": "127.0.0.1:0", "log_level": "error"}
	noEnv := func(string) (string, bool) { return "", false }
	if err := bootstrap.Init(ctx, bootstrap.Config{Dir: dir, Values: values, Env: noEnv}); err != nil {
		return err
	}
	cfg, _, err := config.Load(dir, noEnv, nil)
	if err != nil {
		return err
	}
	module, err := benchModule()
	if err != nil {
		return err
	}
	log := slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelError}))
	n, err := node.Open(ctx, node.Options{Config: cfg, Memory: resources.NewMemory(), Compiled: []service.Module{module}, Blind: blind, Log: log})
	if err != nil {
		return err
	}
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	done := make(chan error, 1)
	go func() { done <- n.Run(ctx) }()
	select {
	case <-n.Ready():
	case err := <-done:
		return err
	}
	if err := prepareNode(ctx, n.Info()); err != nil {
		stop()
		return errors.Join(err, <-done)
	}
	return <-done
}

// prepareNode deploys and applies what is measured, then says that it is ready.
func prepareNode(ctx context.Context, info node.Info) error {
	admin, err := apiOf(info.Control, info.CA, info.Token)
	if err != nil {
		return err
	}
	pkg := api.NewPackage("bench-orders", map[string][]byte{"orders.ts": []byte(typescriptOrders)})
	if _, err := admin.Call(ctx, serviceapi.Deploy, wire.WithBody(serviceapi.DeployRequest{Packages: []api.Package{pkg}})); err != nil {
		return err
	}
	if _, err := admin.Call(ctx, projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: []projectapi.Document{{Name: "bench.yaml", Text: benchDefinitions}}})); err != nil {
		return err
	}
	return json.NewEncoder(os.Stdout).Encode(readyLine{Ready: true, Traffic: info.Traffic, Control: info.Control, CA: info.CA, Token: info.Token})
}
