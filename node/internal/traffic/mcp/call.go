package mcp

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"net/http"
	"strconv"
	"strings"
	"unicode/utf8"

	"signalbox.internal/node/library/ordered"
	"signalbox.internal/node/service"
	"signalbox.internal/node/trace"
)

// Caller identifies who calls a channel. Its fields survive a rename and a new password or token.
type Caller struct {
	Security string // the ID of the definition; empty on a public channel
	Issuer   string
	Name     string
	Subject  string // of a certificate; it distinguishes those with the same Name
	// Anonymous means that the credential names no user, although others share its definition.
	Anonymous bool
}

// userID scopes request IDs.
func (c Caller) userID() string { return digest(c.Security, c.Issuer, c.Name) }

// id identifies the owner of results and runs.
func (c Caller) id() string { return c.qualify(c.userID()) }

// qualify makes a digest specific to the subject, if there is one.
func (c Caller) qualify(sum string) string {
	if c.Subject == "" {
		return sum
	}
	return digest(sum, c.Subject)
}

// identityScope replaces the channel's ID in the identity of a call, so that recreating a channel repeats no effect.
const identityScope = "mcp"

func digest(parts ...string) string {
	text := make([]byte, 0, 256)
	for _, part := range parts {
		text = strconv.AppendInt(text, int64(len(part)), 10)
		text = append(append(text, ':'), part...)
	}
	sum := sha256.Sum256(text)
	return hex.EncodeToString(sum[:16])
}

// call runs a tool with its arguments, which are a JSON object.
func (s *Server) call(ctx context.Context, r *Request, t *Tool, arguments []byte) outcome {
	c, readOnly := r.Call, t.Annotations.ReadOnly
	c.Service, c.Identity.Agent = t.Service, service.Agent{Caller: r.Caller.id(), ReadOnly: readOnly}
	switch {
	case r.Caller.Anonymous && (!readOnly || t.Service == ""):
		return rejection(http.StatusForbidden, codeAnonymous, "this tool requires a token or certificate that names its user")
	case t.Service == "":
		return s.readRun(ctx, r.Caller, arguments)
	}
	arguments, err := t.aliases.restore(arguments)
	if err != nil {
		return rejection(http.StatusBadRequest, service.CodeInvalid, "%v", err)
	}
	input, requestID, err := t.split(arguments)
	c.Input = input
	if err != nil {
		return rejection(http.StatusBadRequest, service.CodeInvalid, "%v", err)
	}
	if faults := t.checkArguments(arguments); faults != "" {
		return rejection(http.StatusBadRequest, service.CodeInvalid, "%s", faults)
	}
	if t.api != nil {
		moveParameters(c, t.api)
	}
	if readOnly {
		output, err := s.cfg.Invoker.Invoke(ctx, c)
		return outcomeOf(c, t, output, err)
	}
	sorted, fingerprint, err := sortMembers(input)
	if err != nil {
		return rejection(http.StatusBadRequest, service.CodeInvalid, "the arguments are not valid JSON")
	}
	if t.Workflow {
		c.Input = sorted // a run's default ID depends on the text of its input
	}
	c.Identity.ID, c.Identity.Channel, c.Identity.Repeatable = digest(r.Caller.userID(), t.Service, requestID), identityScope, true
	c.Exchange.Track(trace.Key{Name: requestIDName, Value: requestID})
	return s.cfg.callOnce(ctx, t, toolCall{call: c, arguments: r.Caller.qualify(fingerprint)})
}

// split separates the service's input from the request ID. The input's values retain their text.
func (t *Tool) split(arguments []byte) (input []byte, requestID string, err error) {
	needsID := !t.Annotations.ReadOnly
	if !needsID && !t.wrapsInput {
		return arguments, "", nil
	}
	wrapped, rest := []byte("null"), []byte("{")
	ordered.Members(arguments, func(name string, value json.RawMessage) {
		switch {
		case needsID && name == requestIDName:
			requestID, _ = ordered.Text(value)
		case t.wrapsInput && name == inputName:
			wrapped = value
		case t.wrapsInput:
			err = errors.New(strconv.Quote(name[:min(len(name), maxRequestID)]) + " is not an argument of this tool; its data belongs in " + inputName)
		default:
			rest = appendMember(rest, name, value)
		}
	})
	input = append(rest, '}') //nolint:gocritic // rest is not used again
	if t.wrapsInput {
		input = wrapped
	}
	if needsID && (requestID == "" || utf8.RuneCountInString(requestID) > maxRequestID) {
		err = errors.New(requestIDName + ": is required, and must be a string of 1 to 200 characters that is unique for this action, such as a UUID")
	}
	return input, requestID, err
}

// sortMembers returns the same text for values that differ only in spacing, escapes and the order of members.
// Values that also differ in the trailing zeros of fractions, such as 10.0 and 10, have the same fingerprint.
func sortMembers(value []byte) (sorted []byte, fingerprint string, err error) {
	tree, err := ordered.DecodeMaps(value)
	if err != nil {
		return nil, "", err
	}
	if sorted, err = json.Marshal(tree); err != nil {
		return nil, "", err
	}
	trimmed, err := json.Marshal(trimZeros(tree))
	return sorted, digest(string(trimmed)), err
}

// trimZeros removes the trailing zeros of the fractions in a decoded value, in place.
func trimZeros(value any) any {
	switch v := value.(type) {
	case json.Number:
		if text := string(v); strings.Contains(text, ".") && !strings.ContainsAny(text, "eE") {
			return json.Number(strings.TrimSuffix(strings.TrimRight(text, "0"), "."))
		}
	case []any:
		for i := range v {
			v[i] = trimZeros(v[i])
		}
	case map[string]any:
		for name := range v {
			v[name] = trimZeros(v[name])
		}
	}
	return value
}
