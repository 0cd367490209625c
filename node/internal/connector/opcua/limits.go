package opcua

import (
	"errors"
	"slices"
	"time"

	"github.com/gopcua/opcua/id"
	"github.com/gopcua/opcua/ua"
)

const (
	defaultMonitorLimit = 100
	maxReadBytes        = 16 << 20 // of all responses to one read
)

// readCapabilities reads the server's limits and start time. All of them are optional.
func (s *session) readCapabilities() error {
	s.monitorLimit = defaultMonitorLimit
	values, err := s.read(
		valueOf(ua.NewNumericNodeID(0, id.Server_ServerCapabilities_OperationLimits_MaxNodesPerRead)),
		valueOf(ua.NewNumericNodeID(0, id.Server_ServerCapabilities_OperationLimits_MaxMonitoredItemsPerCall)),
		valueOf(ua.NewNumericNodeID(0, id.Server_ServerStatus_StartTime)),
	)
	if err != nil {
		return ignoreFault(err)
	}
	if n, _ := values[0].Value.Value().(uint32); n > 0 && s.readLimit == 0 {
		s.readLimit = int(min(n, maxNodes))
	}
	if n, _ := values[1].Value.Value().(uint32); n > 0 {
		s.monitorLimit = int(min(n, defaultMonitorLimit))
	}
	s.serverStart, _ = values[2].Value.Value().(time.Time)
	return nil
}

// ignoreFault returns nil if the server has rejected only the request, and otherwise err.
func ignoreFault(err error) error {
	if f, ok := errors.AsType[fault](err); ok && !f.endsSession() {
		return nil
	}
	return err
}

// hasStatus reports whether err is a fault with one of the statuses.
func hasStatus(err error, statuses ...ua.StatusCode) bool {
	f, ok := errors.AsType[fault](err)
	return ok && slices.Contains(statuses, ua.StatusCode(f))
}

// tooLarge reports that a request or its response has too many bytes.
func tooLarge(err error) bool {
	return hasStatus(err, ua.StatusBadRequestTooLarge, ua.StatusBadResponseTooLarge, ua.StatusBadEncodingLimitsExceeded, ua.StatusBadTCPMessageTooLarge)
}

// inBatches passes items to send in order, at most *limit at a time; 0 means maxNodes. It halves a
// batch that exceeds the server's actual limits, so it must not be used for writes.
func inBatches[T any](limit *int, items []T, send func([]T) error) error {
	size := maxNodes
	for len(items) > 0 {
		if *limit > 0 {
			size = min(size, *limit)
		}
		n := min(size, len(items))
		switch err := send(items[:n]); {
		case err == nil:
			items = items[n:]
		case n > 1 && hasStatus(err, ua.StatusBadTooManyOperations):
			*limit = n / 2
		case n > 1 && (tooLarge(err) || hasStatus(err, ua.StatusBadTooManyMonitoredItems)):
			size = n / 2
		default:
			return err
		}
	}
	return nil
}
