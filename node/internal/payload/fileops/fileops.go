// Package fileops provides the xlsx, zip and eml operations of the service library. They are
// not in package library because they use blobs and temporary files. They change no
// other system. DESIGN.md lists their arguments.
package fileops

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"

	"signalbox.internal/node/library/effect"
	"signalbox.internal/node/library/fault"
	"signalbox.internal/node/service"
)

// Effects declares what the operations on files do.
var Effects = effect.Declarations{
	"xlsx": effect.Computes | effect.InCluster,
	"zip":  effect.Computes | effect.InCluster,
	"eml":  effect.Computes | effect.InCluster,
}

// Operations returns the operations for [service.NewHost]. They use only the blobs of a call.
// tempDir holds large string tables; empty selects the system's directory.
func Operations(tempDir string) map[string]service.Operation {
	ops := map[string]service.Operation{}
	add(ops, "xlsx.sheets", xlsxSheets)
	add(ops, "xlsx.rows", newBookCache(tempDir).xlsxRows)
	add(ops, "xlsx.format", xlsxFormat)
	add(ops, "zip.list", zipList)
	add(ops, "zip.read", zipRead)
	add(ops, "zip.extract", zipExtract)
	add(ops, "zip.create", zipCreate)
	add(ops, "eml.parse", emlParse)
	return ops
}

func add[A any](ops map[string]service.Operation, name string, run func(context.Context, *service.Blobs, A) (any, error)) {
	ops[name] = func(ctx context.Context, c *service.Call, raw json.RawMessage) (any, error) {
		var args A
		if err := service.DecodeArgs(name, raw, &args); err != nil {
			return nil, err
		}
		result, err := run(ctx, c.Blobs, args)
		if e, ok := errors.AsType[*fault.Error](err); ok {
			return nil, &service.Error{Code: e.Code, Message: e.Message, Details: e.Details, Status: http.StatusInternalServerError}
		}
		return result, err
	}
}

// data is an input: text, bytes or a blob.
type data struct {
	Text   *string       `json:"text"`
	Base64 *[]byte       `json:"base64"`
	Blob   *service.Blob `json:"blob"`
}

// open returns a reader that fails once ctx is done, which stops every long operation.
func (d data) open(ctx context.Context, blobs *service.Blobs) (*io.SectionReader, error) {
	var source interface {
		io.ReaderAt
		Size() int64
	}
	var err error
	switch [...]bool{d.Text != nil, d.Base64 != nil, d.Blob != nil} {
	case [...]bool{true, false, false}:
		source = bytes.NewReader([]byte(*d.Text))
	case [...]bool{false, true, false}:
		source = bytes.NewReader(*d.Base64)
	case [...]bool{false, false, true}:
		source, err = blobs.Open(*d.Blob)
	default:
		err = fault.New(fault.Arguments, "the data must be exactly one of text, base64 and blob")
	}
	if err != nil {
		return nil, err
	}
	return io.NewSectionReader(readerAtFunc(func(p []byte, offset int64) (int, error) {
		if err := ctx.Err(); err != nil {
			return 0, err
		}
		return source.ReadAt(p, offset)
	}), 0, source.Size()), nil
}

type readerAtFunc func(p []byte, offset int64) (int, error)

// ReadAt implements [io.ReaderAt].
func (f readerAtFunc) ReadAt(p []byte, offset int64) (int, error) { return f(p, offset) }
