package client

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"reflect"
	"strings"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
)

// Call performs an operation of node/wire. A rejection is an [*api.Problem].
func (c *Client) Call[In, Out any](ctx context.Context, op wire.Op[In, Out], in In) (Out, error) {
	var out Out
	err := c.perform(ctx, wire.Spec(op), reflect.ValueOf(&in).Elem(), &out)
	return out, err
}

// Do is [Client.Call] for a caller that does not need the response.
func (c *Client) Do[In, Out any](ctx context.Context, op wire.Op[In, Out], in In) error {
	_, err := c.Call(ctx, op, in)
	return err
}

// List is [Client.Call] for a list that has no further pages. It returns the items.
func (c *Client) List[In, Item any](ctx context.Context, op wire.Op[In, api.List[Item]], in In) ([]Item, error) {
	list, err := c.Call(ctx, op, in)
	return list.Items, err
}

// Fetch is [Client.Call] for a response that is a file. It returns the content.
func (c *Client) Fetch[In any](ctx context.Context, op wire.Op[In, wire.Raw], in In) ([]byte, error) {
	file, err := c.Call(ctx, op, in)
	return file.Body, err
}

// perform is the part of [Client.Call] that is not generic, so that the binary has one copy instead of one per operation.
func (c *Client) perform(ctx context.Context, op wire.Spec, in reflect.Value, out any) error {
	req, err := encodeRequest(op, in)
	if err != nil {
		return err
	}
	switch into := out.(type) {
	case *wire.None:
		err = c.call(ctx, req, nil)
	case *wire.Raw:
		var header http.Header
		header, into.Body, err = c.raw(ctx, req)
		into.ContentType = header.Get("Content-Type")
	default:
		err = c.call(ctx, req, into)
	}
	return err
}

// requestFor encodes an input. Methods that read headers or a stream use it instead of [Client.Call].
func requestFor[In, Out any](op wire.Op[In, Out], in In) (request, error) {
	return encodeRequest(wire.Spec(op), reflect.ValueOf(&in).Elem())
}

func encodeRequest(op wire.Spec, in reflect.Value) (request, error) {
	fields, err := wire.Fields(in.Type(), op.Path)
	if err != nil {
		return request{}, fmt.Errorf("operation %s: %w", op.ID, err)
	}
	req := request{method: op.Method, path: api.Prefix + op.Path, query: url.Values{}, header: http.Header{}}
	req.isAction = op.Method != http.MethodGet && op.Role != "" && op.Effect != wire.ReadOnly
	if op.Method == http.MethodPost {
		req.body = []byte("{}")
	}
	for _, f := range fields {
		value := in.FieldByIndex(f.Index)
		switch {
		case f.Place == wire.InPath:
			req.path = strings.Replace(req.path, "{"+f.Name+"}", url.PathEscape(value.String()), 1)
		case f.Place == wire.InBody:
			err = req.setBody(f.Name, value.Interface())
		case value.IsZero():
		case f.Place == wire.InHeader:
			req.header.Set(f.Name, value.String())
		default:
			req.query[f.Name] = queryValues(reflect.Indirect(value).Interface())
		}
	}
	return req, err
}

func (r *request) setBody(format string, body any) (err error) {
	switch format {
	case wire.BinaryBody:
		r.body = nil
		r.file, _ = body.(io.Reader)
	case wire.AnyJSON:
		r.body, _ = body.(json.RawMessage)
	default:
		r.body, err = encode(body)
	}
	return err
}

func queryValues(value any) []string {
	switch v := value.(type) {
	case []string:
		return v
	case time.Time:
		if v.IsZero() { // in a location other than UTC, it is not the zero value
			return nil
		}
		return []string{v.UTC().Format(time.RFC3339Nano)}
	default:
		return []string{fmt.Sprint(v)}
	}
}
