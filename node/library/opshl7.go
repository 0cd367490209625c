package library

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"time"

	"signalbox.internal/node/library/hl7"
	"signalbox.internal/node/library/ordered"
)

func hl7Ops(now func() time.Time) map[string]work {
	return map[string]work{
		"hl7.parse": hl7Parse, "hl7.get": hl7Get, "hl7.format": hl7Format, "hl7.set": hl7Set, "hl7.bytes": hl7Bytes,
		"hl7.ack": func(_ context.Context, a *arguments) (any, error) {
			m, code, text := a.hl7Message(hl7.ParseStandard), a.textOr("code", "AA"), a.textOr("text", "")
			if err := a.done(); err != nil {
				return nil, err
			}
			return hl7Result(m.Ack(code, text, now()))
		},
	}
}

func hl7Parse(_ context.Context, a *arguments) (any, error) {
	data, isText := a.data()
	fallback, parse, decode := a.textOr("charset", ""), hl7.Parse, hl7.Decode
	if !a.flag("exact", true) {
		parse, decode = hl7.ParseStandard, hl7.DecodeStandard
	}
	if isText && fallback != "" {
		a.wrong("charset", "applies only to bytes")
	}
	if err := a.done(); err != nil {
		return nil, err
	}
	if isText {
		return hl7Result(parse(string(data)))
	}
	return hl7Result(decode(data, fallback))
}

func hl7Get(_ context.Context, a *arguments) (any, error) {
	m, path := a.hl7Message(hl7.ParseStandard), a.text("path")
	if err := a.done(); err != nil {
		return nil, err
	}
	return m.Get(path)
}

func hl7Format(_ context.Context, a *arguments) (any, error) {
	m := a.hl7Message(hl7.Parse)
	if err := a.done(); err != nil {
		return nil, err
	}
	return m.Format()
}

func hl7Set(_ context.Context, a *arguments) (any, error) {
	m, path := a.hl7Message(hl7.Parse), a.text("path")
	raw, _ := a.need("value")
	if err := a.done(); err != nil {
		return nil, err
	}
	value, err := hl7.UnmarshalValue(raw)
	if err == nil {
		err = m.Set(path, value)
	}
	return hl7Result(m, err)
}

func hl7Bytes(_ context.Context, a *arguments) (any, error) {
	m, declares := a.hl7Message(hl7.Parse), a.flag("declareCharset", false)
	if err := a.done(); err != nil {
		return nil, err
	}
	if declares {
		m = m.WithCharset("")
	}
	data, err := m.Bytes()
	return base64.StdEncoding.EncodeToString(data), err
}

func hl7Result(m hl7.Message, err error) (any, error) {
	if err != nil {
		return nil, err
	}
	text, err := m.MarshalJSON()
	return json.RawMessage(text), err
}

// hl7Message reads the argument "message", which is a parsed message or its text.
func (a *arguments) hl7Message(parse func(string) (hl7.Message, error)) (m hl7.Message) {
	raw, ok := a.need("message")
	if !ok {
		return m
	}
	var err error
	if text, isText := ordered.Text(raw); isText {
		m, err = parse(text)
	} else {
		err = m.UnmarshalJSON(raw)
	}
	a.refuse(err)
	return m
}
