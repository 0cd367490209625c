package mcp

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"signalbox.internal/node/library/ordered"
)

const (
	// maxBatch limits the messages of a batch, whose responses are all held in memory.
	maxBatch = 20
	// rpcNotExecuted is the error of a message that the channel has not admitted.
	rpcNotExecuted = -32000
)

// batchVersions are the values of the version header with which a batch is valid. No header means 2025-03-26.
var batchVersions = []string{"", "2025-03-26", "2024-11-05"}

// IsBatch reports whether the body is an array, for which [Server.ServeBatch] replaces [Server.Serve].
func (r *Request) IsBatch() bool {
	return bytes.HasPrefix(bytes.TrimLeft(r.Body, " \t\r\n"), []byte("["))
}

// ServeBatch responds to a JSON-RPC batch. It calls serve for each message in order, unless the batch is invalid.
// serve admits the message like a request, and passes it to [Server.Serve] or [NotExecuted].
func (*Server) ServeBatch(r *Request, serve func(index int, message []byte) Response) Response {
	if rejected, ok := checkEncoding(r.Body); !ok {
		return rejected
	}
	var messages []json.RawMessage
	isArray := ordered.Elements(r.Body, func(m json.RawMessage) {
		if len(messages) <= maxBatch {
			messages = append(messages, m)
		}
	})
	if !isArray {
		return protocolError(nil, rpcParse, "the body is not a JSON-RPC message")
	}
	if fault := batchFault(r.HTTP.Header, messages); fault != "" {
		return protocolError(nil, rpcInvalidRequest, fault)
	}
	var replies [][]byte
	withoutReplies := Response{Status: http.StatusAccepted}
	for i, body := range messages {
		response := serve(i, body)
		m, isObject := parseMessage(body)
		switch isNotification := isObject && m.id == nil && m.method != ""; {
		case response.Status == http.StatusAccepted:
		case isNotification: // its rejection shows only in the status
			withoutReplies = Response{Status: response.Status, ContentType: response.ContentType, Body: response.Body}
		default:
			replies = append(replies, replyOf(m.id, response))
		}
	}
	if len(replies) == 0 {
		return withoutReplies
	}
	return Response{Status: http.StatusOK, ContentType: jsonType, Body: fmt.Appendf(nil, "[%s]", bytes.Join(replies, []byte(",")))}
}

// batchFault says why no message of a batch may run, or returns "".
func batchFault(h http.Header, messages []json.RawMessage) string {
	initializes := func(body json.RawMessage) bool {
		m, _ := parseMessage(body)
		return m.method == "initialize"
	}
	switch {
	case !slices.Contains(batchVersions, h.Get(versionHeader)):
		return "batches are not supported after protocol version 2025-03-26; send each message in a request of its own"
	case len(messages) == 0 || len(messages) > maxBatch:
		return fmt.Sprintf("a batch must have 1 to %d messages", maxBatch)
	case slices.ContainsFunc(messages, initializes):
		return "initialize must not be part of a batch"
	}
	return ""
}

// replyOf returns a response as an element of a batch. The SDK rejects some messages with plain text.
func replyOf(id json.RawMessage, response Response) []byte {
	if strings.HasPrefix(response.ContentType, jsonType) {
		return bytes.TrimSpace(response.Body)
	}
	return protocolError(id, rpcInvalidRequest, strings.TrimSpace(string(response.Body))).Body
}

// NotExecuted returns the response to a message of a batch that the channel rejects, such as for its rate limit.
func NotExecuted(message []byte, status int, code, reason string) Response {
	m, _ := parseMessage(message)
	response := protocolError(m.id, rpcNotExecuted, code+": "+reason+"; this message was not executed")
	response.Status, response.Outcome = status, status
	response.Fault.Status, response.Fault.Code, response.Fault.Message = status, code, reason
	return response
}
