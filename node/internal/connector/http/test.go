package http

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/odb"
)

// Test implements [connector.Tester]. Unlike a health check, it fails if the server rejects the
// credentials, and reports other client errors.
func (Connector) Test(ctx context.Context, spec *odb.OutgoingSpec, h connector.Host) (note string, err error) {
	l, err := open(spec, h)
	if err != nil {
		return "", connector.AtStep(connector.StepSettings, err)
	}
	defer func() { err = errors.Join(err, l.Close()) }()
	switch status, err := l.ping(ctx, l.sendAuthorized); {
	case err != nil:
		return "", err
	case status == http.StatusUnauthorized:
		return "", connector.AtStep(connector.StepLogin, errors.New("the server responded with status 401; check the security definition and the headers"))
	case status >= http.StatusBadRequest:
		return fmt.Sprintf("The server is reachable, but responded to %s with status %d. Set ping_path and ping_method to test an endpoint that it serves.", spec.PingMethod, status), nil
	}
	return "", nil
}
