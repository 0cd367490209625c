package pgp

import (
	"net/http"

	"signalbox.internal/node/service"
)

// The error codes.
const (
	CodeInvalid     = "pgp_invalid"     // 400: not an OpenPGP message, or a damaged one
	CodeUnprotected = "pgp_unprotected" // 400: not encrypted, or without integrity protection
	CodeRecipient   = "pgp_recipient"   // 400: encrypted for another key
	CodeSignature   = "pgp_signature"   // 400: no valid signature by an accepted key
	CodeKey         = "pgp_key"         // 500: a named key is missing or cannot be used
)

func invalid(format string, args ...any) *service.Error {
	return service.Errorf(http.StatusBadRequest, CodeInvalid, format, args...)
}

// damaged is the only error for encrypted content that cannot be read, whatever the cause. Details
// would tell the sender of a modified message about its plaintext.
func damaged() *service.Error {
	return invalid("the PGP message is truncated or was modified; ask the sender to send it again, and transfer binary files in binary mode")
}

func notEncrypted() *service.Error {
	return service.Errorf(http.StatusBadRequest, CodeUnprotected, "the PGP message is not encrypted; ask the sender to encrypt it, or only verify it")
}

func notSigned() *service.Error {
	return badSignature("the PGP message is not signed; ask the sender to sign it")
}

func onlyVerifying() *service.Error {
	return wrongRecipient("the PGP message is encrypted; name a key to decrypt it with")
}

func wrongRecipient(format string, args ...any) *service.Error {
	return service.Errorf(http.StatusBadRequest, CodeRecipient, format, args...)
}

func badSignature(format string, args ...any) *service.Error {
	return service.Errorf(http.StatusBadRequest, CodeSignature, format, args...)
}

func tooLarge(format string, args ...any) *service.Error {
	return service.Errorf(http.StatusRequestEntityTooLarge, service.CodeTooLarge, format, args...)
}

// KeyError returns the error for a named key that is missing or cannot be used.
func KeyError(format string, args ...any) *service.Error {
	return service.Errorf(http.StatusInternalServerError, CodeKey, format, args...)
}
