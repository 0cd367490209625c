package smb

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"

	"github.com/cloudsoda/go-smb2"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/file/remote"
)

// NTSTATUS values (MS-ERREF 2.3.1). The library converts those for missing, existing and denied files.
const (
	statusStoppedOnSymlink   = 0x8000002D
	statusNoSuchFile         = 0xC000000F
	statusSharingViolation   = 0xC0000043
	statusDeletePending      = 0xC0000056
	statusNoSuchUser         = 0xC0000064
	statusWrongPassword      = 0xC000006A
	statusLogonFailure       = 0xC000006D
	statusAccountDisabled    = 0xC0000072
	statusFileIsADirectory   = 0xC00000BA
	statusNetworkNameDeleted = 0xC00000C9
	statusBadNetworkName     = 0xC00000CC
	statusDirectoryNotEmpty  = 0xC0000101
	statusNotADirectory      = 0xC0000103
	statusLogonTypeDenied    = 0xC000015B
	statusAccountExpired     = 0xC0000193
	statusUserSessionDeleted = 0xC0000203
	statusPasswordMustChange = 0xC0000224
	statusAccountLockedOut   = 0xC0000234
	statusPathNotCovered     = 0xC0000257
	statusReparseNotHandled  = 0xC0000279
	statusSessionExpired     = 0xC000035C
	statusNTLMBlocked        = 0xC0000418
)

var (
	errDFS   = errors.New("the path is a DFS link, and DFS is not supported; set host and smb.share to the server and share that the link refers to")
	errInUse = errors.New("the file is open in another program or operation (sharing violation)")
)

// status returns the NTSTATUS of an error; 0 if it has none.
func status(err error) uint32 {
	if response, ok := errors.AsType[*smb2.ResponseError](err); ok {
		return response.Code
	}
	return 0
}

// endsSession reports whether an error requires a new login.
func endsSession(err error) bool {
	code := status(err)
	return code == statusNetworkNameDeleted || code == statusUserSessionDeleted || code == statusSessionExpired ||
		errors.As(err, new(*smb2.InvalidResponseError)) || errors.As(err, new(*smb2.TransportError))
}

// explain converts an error of the library, and removes its path in the share.
func explain(err error) error {
	switch code := status(err); code {
	case 0:
	case statusNoSuchFile, statusDeletePending:
		return fs.ErrNotExist
	case statusStoppedOnSymlink:
		return remote.ErrLink
	case statusSharingViolation:
		return errInUse
	case statusFileIsADirectory:
		return remote.ErrNotFile
	case statusNotADirectory:
		return remote.ErrNotFolder
	case statusDirectoryNotEmpty:
		return remote.ErrNotEmpty
	case statusPathNotCovered:
		return errDFS
	case statusReparseNotHandled:
		return fmt.Errorf("the server cannot resolve a reparse point; probably %w", errDFS)
	default:
		text := strings.TrimPrefix((&smb2.ResponseError{Code: code}).Error(), "response error: ")
		return fmt.Errorf("the server responded 0x%08X: %s", code, strings.TrimSuffix(text, "."))
	}
	switch failed := err.(type) { //nolint:errorlint // only the library's own wrapper is removed
	case *fs.PathError:
		return failed.Err
	case *os.LinkError:
		return failed.Err
	}
	return err
}

func loginError(err error) error {
	switch code := status(err); {
	case err == nil:
		return nil
	case code >= statusLogonFailure && code <= statusAccountDisabled, // includes an expired password and restrictions of the account
		code == statusNoSuchUser, code == statusWrongPassword, code == statusLogonTypeDenied,
		code == statusAccountExpired, code == statusPasswordMustChange, code == statusAccountLockedOut:
		return connector.LoginRejected(fmt.Errorf("%w; check username, password and smb.domain", explain(err)))
	case code == statusNTLMBlocked:
		err = errors.New("the server blocks NTLM, and Kerberos is not supported; allow NTLM for this account")
	case errors.Is(err, fs.ErrPermission):
		err = errors.New("access denied; check that the user may log in over the network, and that the server accepts AES-128 encryption")
	case errors.Is(err, context.Canceled), errors.As(err, new(*smb2.TransportError)):
		err = errors.New("the server closed the connection; check that this port belongs to a server with SMB 2 or 3 (SMB 1 is not supported)")
	}
	return connector.AtStep(connector.StepLogin, explain(err))
}

func shareError(share string, err error) error {
	remedy := "check the user's permissions for the share"
	if status(err) == statusBadNetworkName {
		remedy = "check smb.share; DFS is not supported, so for a DFS namespace, use the server and share that it refers to"
	}
	return connector.AtStep(connector.StepPermission, fmt.Errorf("cannot connect to the share %s: %s; %s", share, explain(err).Error(), remedy))
}
