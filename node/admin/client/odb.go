package client

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"

	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/placementapi"
)

// CopyODB moves the ODB to another database while the cluster runs; progress is
// told of each step and may be nil. When ctx ends before the switch, nothing is
// moved.
func (c *Client) CopyODB(ctx context.Context, to string, progress func(placementapi.CopyStep)) (placementapi.CopiedODB, error) {
	req, err := requestFor(placementapi.CopyODBOp, wire.WithBody(placementapi.CopyODB{To: to}))
	if err != nil {
		return placementapi.CopiedODB{}, err
	}
	resp, err := c.send(ctx, req)
	if err != nil {
		return placementapi.CopiedODB{}, err
	}
	defer resp.Body.Close()
	lines := bufio.NewScanner(http.MaxBytesReader(nil, resp.Body, MaxAnswer))
	lines.Buffer(nil, 1<<20)
	if resp.StatusCode != http.StatusOK {
		var text []byte
		for lines.Scan() {
			text = append(append(text, lines.Bytes()...), '\n')
		}
		return placementapi.CopiedODB{}, readProblem(resp, text)
	}
	for lines.Scan() {
		var step placementapi.CopyStep
		if err := json.Unmarshal(lines.Bytes(), &step); err != nil {
			return placementapi.CopiedODB{}, fmt.Errorf("read response to %s %s: %w", req.method, req.path, err)
		}
		switch {
		case step.Problem != nil:
			return placementapi.CopiedODB{}, step.Problem
		case step.Done != nil:
			return *step.Done, nil
		case progress != nil:
			progress(step)
		}
	}
	if ctx.Err() != nil {
		return placementapi.CopiedODB{}, fmt.Errorf("%s %s: %w", req.method, req.path, context.Cause(ctx))
	}
	err = lines.Err()
	if err == nil {
		err = errors.New("the response ended before the copy completed")
	}
	return placementapi.CopiedODB{}, &Unreachable{URL: resp.Request.URL.Scheme + "://" + resp.Request.URL.Host, Sent: true, Err: err}
}
