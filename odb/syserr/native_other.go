//go:build !windows

package syserr

import "syscall"

// native is empty, because a class is already this system's error number.
var native map[Class][]syscall.Errno
