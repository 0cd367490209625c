package endpoint

import (
	"net/http"
	"reflect"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
)

// bind fills an operation's input from the request, in the order of its fields.
func (c *Call) bind(input reflect.Value) error {
	for _, f := range c.Route.Fields {
		target := input.FieldByIndex(f.Index)
		var err error
		switch f.Place {
		case wire.InPath:
			target.SetString(c.Param(f.Name))
		case wire.InHeader:
			err = c.bindHeader(f, target)
		case wire.InQuery:
			err = c.bindQuery(f, target)
		case wire.InBody:
			err = c.bindBody(f, target)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (c *Call) bindHeader(f wire.Field, target reflect.Value) error {
	text := c.Header.Get(f.Name)
	if text == "" && f.Enforced {
		return Reject(http.StatusBadRequest, api.CodeBadRequest, "the header %s is required", f.Name)
	}
	target.SetString(text)
	return nil
}

func (c *Call) bindQuery(f wire.Field, target reflect.Value) (err error) {
	values := c.URL.Query()
	if values.Get(f.Name) == "" && f.Enforced {
		return Reject(http.StatusBadRequest, api.CodeBadRequest, "the query parameter %s is required", f.Name)
	}
	if f.Type.Kind() == reflect.Pointer {
		emptyNumber := f.SchemaType() == "integer" && values.Get(f.Name) == ""
		if !values.Has(f.Name) || emptyNumber {
			return nil
		}
		target.Set(reflect.New(f.Type.Elem()))
		target = target.Elem()
	}
	switch into := target.Addr().Interface().(type) {
	case *[]string:
		*into = values[f.Name]
	case *bool:
		*into, err = c.queryBool(f.Name)
	case *time.Time:
		*into, err = c.queryTime(f.Name)
	case *wire.Limit:
		*into, err = c.queryLimit(f.Name)
	case *int, *int64:
		var n int64
		n, err = c.queryInt(f.Name)
		target.SetInt(n)
	default:
		target.SetString(values.Get(f.Name))
	}
	return err
}

func (c *Call) bindBody(f wire.Field, target reflect.Value) error {
	switch f.Name {
	case wire.BinaryBody:
		target.Set(reflect.ValueOf(c.Body))
	case wire.JSONBody:
		text, err := c.ReadBody()
		if err != nil {
			return err
		}
		err = DecodeStrict(text, target.Addr().Interface(), c.ParseTime)
		c.Notes.DryRun = isDryRun(target.Interface())
		return err
	}
	return nil
}
