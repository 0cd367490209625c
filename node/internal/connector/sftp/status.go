package sftp

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/pkg/sftp"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/file"
)

// The library discards the server's text for the status "permission denied", so [pipe] replaces
// that code with an unassigned one.
const (
	statusDenied  = 3
	statusRenamed = 0xfd
)

func hasStatus(err error, code uint32) bool {
	status, ok := errors.AsType[*sftp.StatusError](err)
	return ok && status.Code == code
}

// unavailable reports whether the server denies or lacks a request.
func unavailable(err error) bool {
	return hasStatus(err, statusRenamed) || hasStatus(err, uint32(sftp.ErrSSHFxOpUnsupported))
}

// quoted converts an error that has a status of the server.
func quoted(err error) error {
	status, ok := errors.AsType[*sftp.StatusError](err)
	if !ok {
		return err
	}
	text := connector.Redactor{}.Clean(status.Error())
	if status.Code != statusRenamed {
		return fmt.Errorf("the server responded: %s", text)
	}
	text, _ = strconv.QuotedPrefix(strings.TrimPrefix(status.Error(), "sftp: "))
	return file.Denied(connector.Redactor{}.Clean(strings.TrimPrefix(text, `""`)))
}
