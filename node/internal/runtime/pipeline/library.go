package pipeline

import (
	"errors"
	"net/http"

	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/library"
	"signalbox.internal/node/library/ordered"
	"signalbox.internal/node/service"
)

// LibraryError converts an error of the library to that of its operation. It returns any other error as it is.
func LibraryError(err error) error {
	if e, ok := errors.AsType[*library.Error](err); ok && Failure(err) == nil {
		return &service.Error{Code: e.Code, Message: e.Message, Details: e.Details, Status: http.StatusInternalServerError}
	}
	return err
}

// LibraryValue returns a value as the library's operation op receives it in the argument with a name.
func LibraryValue(op, name string, v any) (any, error) {
	if err := checkFinite(v, name, op); err != nil {
		return nil, err
	}
	decoded, err := ordered.Decode(value.Append(nil, v))
	return decoded, LibraryError(err)
}

// FormatXML is the operation xml.format.
func FormatXML(v any, declaration bool) (string, error) {
	tree, err := LibraryValue("xml.format", "value", v)
	if err != nil {
		return "", err
	}
	text, err := library.FormatXML(tree, library.XMLFormat{Declaration: declaration, MaxBytes: library.MaxResult})
	return string(text), LibraryError(err)
}
