package failures

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"unicode/utf8"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/payload"
	"signalbox.internal/node/internal/telemetry/messagelog"
	"signalbox.internal/node/trace"
	"signalbox.internal/node/wire/messageapi"
)

// fileCorrection is [Manager.correctionOf] for a file that was passed as a blob, so that only its source has the content.
func (f *Manager) fileCorrection(ctx context.Context, t *messagelog.Entry, req actionRequest, out *messageapi.Resent) (*trace.Correction, error) {
	content, err := f.readFailedFile(ctx, t)
	isASCII := func(text []byte) bool { return utf8.RuneCount(text) == len(text) }
	c := &trace.Correction{Type: "text/plain", Original: content, Body: true}
	switch {
	case err != nil:
	case f.log.RedactsPartOf(t.Channel, content):
		err = errors.New("messages.redact hides part of it")
	case !utf8.Valid(content) || bytes.IndexByte(content, 0) >= 0:
		err = errors.New("it is not UTF-8 text")
	case isASCII(content) && !isASCII(req.Correction.Input) && !json.Valid(content):
		err = errors.New("its character set is unknown, so only ASCII characters can be added here")
	}
	if err != nil {
		return nil, fmt.Errorf("%w; edit the file in the failed folder, then resend it", err)
	}
	return f.completeCorrection(c, t, req, out)
}

// mayReadBlob reports whether the channel of t passes files as blobs, and shows their content.
func (f *Manager) mayReadBlob(t *messagelog.Entry) bool {
	spec, ok := f.cfg.Sender.channel(t)
	return ok && spec.Body == payload.Blob && f.log.MayShow(t.Channel, nil)
}

func (f *Manager) readFailedFile(ctx context.Context, t *messagelog.Entry) ([]byte, error) {
	if !f.hasSource(t) {
		return nil, connector.ErrNotDead
	}
	_, consumerNode, err := f.findFailedInSource(ctx, t)
	if err != nil {
		return nil, err
	}
	req := sourceRequest{Action: actionRead, Channel: t.Channel, MessageID: t.Source}
	var result sourceResult
	if consumerNode == nil {
		result, err = f.localSourceAction(ctx, req)
	} else {
		err = f.cfg.Nodes.Ask(ctx, *consumerNode, sourcePath, req, &result)
	}
	return result.Content, errors.Join(err, result.err())
}
