// Package syserr classifies the errors of the operating system. Constants such as syscall.ENOSPC
// compile on Windows, but that system never returns them.
package syserr

import (
	"errors"
	"slices"
	"syscall"
)

// Class is a cause of failure that has different error numbers on different systems.
type Class syscall.Errno

// The classes. AddressInUse applies only to errors from listening.
const (
	AddressInUse      = Class(syscall.EADDRINUSE)
	ConnectionRefused = Class(syscall.ECONNREFUSED)
	ConnectionReset   = Class(syscall.ECONNRESET)
	DiskFull          = Class(syscall.ENOSPC)
	QuotaExceeded     = Class(syscall.EDQUOT)
	ReadOnly          = Class(syscall.EROFS)
	DeviceFailure     = Class(syscall.EIO)
	InvalidArgument   = Class(syscall.EINVAL)
)

// Is reports whether err, or an error that it wraps, belongs to a class.
func Is(err error, c Class) bool {
	return errors.Is(err, c.Err()) || slices.ContainsFunc(native[c], func(code syscall.Errno) bool { return errors.Is(err, code) })
}

// Err returns an error of the class.
func (c Class) Err() error { return syscall.Errno(c) }
