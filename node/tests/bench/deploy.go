package bench

import (
	"context"
	"crypto/x509"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/serviceapi"
)

// apiOf returns a client of the admin API at url.
func apiOf(url, caFile, token string) (*client.Client, error) {
	pem, err := os.ReadFile(caFile)
	if err != nil {
		return nil, err
	}
	pool := x509.NewCertPool()
	if !pool.AppendCertsFromPEM(pem) {
		return nil, fmt.Errorf("%s holds no certificate", caFile)
	}
	return client.New(client.Config{URLs: []string{url}, Token: token, CAs: pool, UserAgent: "signalbox-bench/1"})
}

// deployPackages is how many packages the figure speaks of.
const deployPackages = 1000

func smallPackage(n, answer int) api.Package {
	code := fmt.Sprintf(`import { service, t } from "@signalbox/sdk";
export const s = service({
  name: "small.s%04d",
  input: t.object({ n: t.int() }), output: t.object({ n: t.int() }),
  handle(_ctx, input) { return { n: input.n + %d }; },
});
`, n, answer)
	return api.NewPackage(fmt.Sprintf("small-%04d", n), map[string][]byte{"main.ts": []byte(code)})
}

// deploy measures a deployment of many packages and a single one among them.
func (b *bench) deploy(ctx context.Context) error {
	node, ready, err := startNode(ctx, b.self, "peer", "node", filepath.Join(b.dir, "deploy"))
	if err != nil {
		return err
	}
	defer node.stop()
	admin, err := apiOf(ready.Control, ready.CA, ready.Token)
	if err != nil {
		return err
	}
	count := deployPackages
	if b.short {
		count = 50
	}
	var req serviceapi.DeployRequest
	for i := range count {
		req.Packages = append(req.Packages, smallPackage(i, 1))
	}
	began := time.Now()
	if _, err := admin.Call(ctx, serviceapi.Deploy, wire.WithBody(req)); err != nil {
		return err
	}
	took := time.Since(began)
	b.report(testkit.Took(fmt.Sprintf("deploy %d packages in one apply", count), took).Under(10))
	var again []float64
	for i := range 11 {
		began := time.Now()
		if _, err := admin.Call(ctx, serviceapi.Deploy, wire.WithBody(serviceapi.DeployRequest{Packages: []api.Package{smallPackage(i, 2)}})); err != nil {
			return err
		}
		again = append(again, float64(time.Since(began).Microseconds())/1000)
	}
	b.report(testkit.Measured(fmt.Sprintf("redeploy one of %d packages", count), median(again), "ms").Under(50))
	return nil
}
