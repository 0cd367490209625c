package hostfs

import (
	"errors"

	"golang.org/x/sys/windows"
)

// IsBusy reports whether another handle can be the cause of err. Windows reports an open target
// of a rename, and a file whose deletion is pending, as "access denied".
func IsBusy(err error) bool {
	return errors.Is(err, windows.ERROR_SHARING_VIOLATION) || errors.Is(err, windows.ERROR_ACCESS_DENIED) ||
		errors.Is(err, windows.ERROR_LOCK_VIOLATION) || errors.Is(err, windows.ERROR_USER_MAPPED_FILE) ||
		errors.Is(err, windows.ERROR_DELETE_PENDING)
}
