package consumer

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"net/http"
	"strings"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/payload"
	"signalbox.internal/node/internal/payload/records"
	"signalbox.internal/node/service"
)

// callSequence turns a delivery into service calls: a single call, or one call per batch of records.
type callSequence interface {
	// prepareCall prepares the current call and returns how many bytes of the message it holds in memory.
	// ok is false if no call is left. An error is reported by fillInput.
	prepareCall(ctx context.Context, serviceName string) (size int, ok bool)
	// fillInput sets the input of the current call. The caller closes c.Blobs if it is set.
	fillInput(ctx context.Context, c *service.Call) *service.Error
	// addLocation adds to the error of the current call which part of the message it concerns.
	addLocation(callErr *service.Error) *service.Error
	// advance records that the current call succeeded, and reports whether another follows.
	advance() bool
	// storable returns the delivery whose body the message log may store if fillInput fails; nil if none.
	storable() *connector.Delivery
	// close must be called before the delivery is settled.
	close()
}

// newCallSequence returns the service calls for a delivery. Every attempt and resend uses it, so none
// can omit the channel's PGP checks.
func (cr *channelRunner) newCallSequence(d *connector.Delivery) callSequence {
	if cr.channel.S.PGP.Enabled() {
		return &pgpCalls{channelRunner: cr, delivery: d}
	}
	return cr.newPlainSequence(d)
}

// newPlainSequence returns one call per batch for a file on a channel with file.batch, otherwise a single call.
func (cr *channelRunner) newPlainSequence(d *connector.Delivery) callSequence {
	if d.Stream != nil && d.Fault == nil && cr.channel.S.File.Batch > 0 {
		return &batchCalls{channelRunner: cr, delivery: d}
	}
	return singleCall{cr, d}
}

// singleCall is the [callSequence] that passes a whole message to the service in one call.
type singleCall struct {
	*channelRunner
	delivery *connector.Delivery
}

func (singleCall) addLocation(callErr *service.Error) *service.Error { return callErr }
func (singleCall) advance() bool                                     { return false }
func (s singleCall) storable() *connector.Delivery                   { return s.delivery }
func (singleCall) close()                                            {}

// prepareCall implements [callSequence]. It returns the size to pass to [Manager.reserveMemory]: the length of
// the body, or more if decoding needs unusually much memory, as for a spreadsheet.
func (s singleCall) prepareCall(ctx context.Context, _ string) (int, bool) {
	d, m := s.delivery, s.media()
	expands := len(d.Body) > 0 && d.Fault == nil && !d.Origin.Decoded() && s.input == nil
	if s.m.bodyMemory == nil || !expands {
		return len(d.Body), true
	}
	var memory int64
	release, err := s.m.reserveMemory(ctx, int(payload.ScanMemory(d.Body, m)/memoryPerBodyByte))
	defer release()
	if err == nil {
		_ = recoverParser(func() (err error) { // fillInput reports the error
			memory, err = s.rules.Memory(d.Body, m)
			return err
		})
	}
	return max(len(d.Body), int(memory/memoryPerBodyByte)), true
}

// media returns the format of the body. Its Kind is empty if the channel does not accept it.
func (s singleCall) media() payload.Media {
	mediaType := s.delivery.Type
	if s.channel.S.Zato["content_type"] == "ignore" {
		mediaType = ""
	}
	m := payload.MediaOfMessage(mediaType, s.channel.S.Body)
	m.DefaultCharset = connector.DefaultCharset(s.channel.S)
	return m
}

// fillInput decodes the message into the input of c. It decodes again on each attempt, because the service's
// schema can change.
func (s singleCall) fillInput(ctx context.Context, c *service.Call) (callErr *service.Error) {
	d, setting := s.delivery, s.channel.S.Body
	switch {
	case d.Fault != nil:
		return d.Fault
	case d.Origin.Decoded():
		c.Input = d.Body
		return nil
	case s.input != nil:
		var err error
		c.Blobs = s.m.cfg.Invoker.NewBlobs()
		c.Input, err = s.input(d.Body, s.channel.S, c.Blobs)
		return service.AsError(err)
	case setting == payload.None:
		return nil
	case d.Stream != nil || setting == "blob":
		return s.attachAsBlob(ctx, c)
	}
	m := s.media()
	if m.Kind == "" {
		return service.Errorf(http.StatusUnsupportedMediaType, "unsupported_media_type", "the channel does not accept %s; check its body setting", d.Type)
	}
	blank := s.isFile() && m.Kind != payload.Binary && records.Blank(d.Body)
	if blank && s.channel.S.File.Empty == "fail" {
		return connector.EmptyFile()
	}
	if len(d.Body) > 0 || payload.FormatOf(m.Kind).Scalar {
		info, _ := s.m.cfg.Services.Get(c.Service)
		var err error
		if c.Input, err = s.rules.Input(d.Body, m, info.Input, nil); err != nil {
			callErr = readError(err)
			if strings.Contains(callErr.Message, "after top-level value") {
				callErr.Message += "; if each line is a JSON value, set body=jsonl"
			}
			if s.channel.S.Transport == "kafka" && len(d.Body) >= 5 && d.Body[0] == 0 {
				callErr.Message += "; the value looks like Avro or Protobuf with a schema registry's prefix; set body=binary and decode it in the service"
			}
		}
	}
	if blank && (callErr != nil || s.violatesSchema(c.Service, c.Input)) {
		return connector.EmptyFile()
	}
	return callErr
}

// violatesSchema reports whether an input violates the schema of a service.
func (cr *channelRunner) violatesSchema(serviceName string, input []byte) bool {
	if len(input) == 0 {
		input = []byte("null")
	}
	return len(cr.m.cfg.Services.Validator(serviceName).Violations(input)) > 0
}

// attachAsBlob passes the message to the service as a blob, without copying its content.
func (s singleCall) attachAsBlob(ctx context.Context, c *service.Call) *service.Error {
	stream := s.delivery.Stream
	if stream == nil {
		return s.attachBody(c)
	}
	content, err := stream.Open(ctx)
	if err != nil {
		return readError(&records.ReadError{Err: err})
	}
	c.Blobs = s.m.cfg.Invoker.NewBlobs()
	blob, err := c.Blobs.Attach(content, stream.Size, service.TypeOfName(stream.Name), stream.Name, content)
	if err == nil {
		c.Input, err = json.Marshal(blob)
	}
	if err != nil {
		return service.AsError(err)
	}
	return nil
}

// attachBody passes an in-memory message body to the service as a blob.
func (s singleCall) attachBody(c *service.Call) *service.Error {
	d := s.delivery
	c.Blobs = s.m.cfg.Invoker.NewBlobs()
	blob, err := c.Blobs.Attach(bytes.NewReader(d.Body), int64(len(d.Body)), cmp.Or(d.Type, "application/octet-stream"), "", io.NopCloser(nil))
	if err == nil {
		c.Input, err = json.Marshal(blob)
	}
	return service.AsError(err)
}

// readError converts an error from reading or parsing a message into a service error. Only an I/O failure of
// the source gets a retryable status.
func readError(err error) *service.Error {
	if callErr, ok := errors.AsType[*service.Error](err); ok {
		return callErr
	}
	_, failed := errors.AsType[*records.ReadError](err)
	switch {
	case failed && errors.Is(err, fs.ErrPermission):
		return service.Errorf(http.StatusForbidden, "file_failed", "the node has no permission to read the file")
	case failed:
		return service.Errorf(http.StatusInternalServerError, "file_failed", "cannot %v", err)
	case errors.Is(err, payload.ErrTooLarge), errors.Is(err, records.ErrTooLarge):
		return service.Errorf(http.StatusRequestEntityTooLarge, service.CodeTooLarge, "%v", err)
	}
	return service.Errorf(http.StatusBadRequest, "invalid_body", "%v", err)
}
