//go:build linux

package drill_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/projectapi"
)

// node is a member of the cluster. Workloads may use Name, admin and the request methods;
// the rest of Box belongs to the test's goroutine.
type node struct {
	*nodetest.Box
	address string         // IP
	traffic string         // URL
	admin   *client.Client // its token stays valid across restarts and a restore
}

// pid returns the id of the process that serves the node. An upgrade changes it.
func (n *node) pid() (int, error) {
	var info struct{ PID int }
	text, err := os.ReadFile(filepath.Join(n.Dir, "run", "node.json"))
	if err == nil {
		err = json.Unmarshal(text, &info)
	}
	return info.PID, err
}

// trafficClient opens a connection per request, so that it never retries one and a
// stopped node always causes a dial error.
var trafficClient = &http.Client{Transport: &http.Transport{DisableKeepAlives: true}, Timeout: patience}

// call posts the input to the channel of a service and decodes the response into output,
// unless that is nil.
func (n *node) call(ctx context.Context, service string, input, output any) error {
	body, err := json.Marshal(input)
	if err != nil {
		return err
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, n.traffic+"/"+service, bytes.NewReader(body))
	if err != nil {
		return err
	}
	req.Header.Set("Content-Type", "application/json")
	return send(req, output)
}

// send returns any response other than a success as a [api.Problem].
func send(req *http.Request, output any) error {
	res, err := trafficClient.Do(req)
	if err != nil {
		return err
	}
	defer res.Body.Close()
	body, err := io.ReadAll(res.Body)
	switch {
	case err != nil:
		return err
	case res.StatusCode/100 != 2:
		p := &api.Problem{}
		if json.Unmarshal(body, p) != nil {
			p.Detail = fmt.Sprintf("%s: %s", res.Status, body)
		}
		return p
	case output == nil:
		return nil
	}
	return json.Unmarshal(body, output)
}

// apply applies YAML definitions and returns the new revision.
func (n *node) apply(ctx context.Context, yaml, reason string) (int64, error) {
	applied, err := n.admin.Call(ctx, projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: []projectapi.Document{{Name: "drill.yaml", Text: yaml}}, Reason: reason}))
	return applied.Revision, err
}
