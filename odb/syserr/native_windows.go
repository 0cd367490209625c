package syserr

import (
	"syscall"

	"golang.org/x/sys/windows"
)

// native lists the error numbers of each class. Overlapped socket calls can return Win32 codes instead of Winsock's.
var native = map[Class][]syscall.Errno{
	// Windows has no privileged ports: WSAEACCES means that one is bound exclusively or reserved, as Hyper-V does.
	AddressInUse:      {windows.WSAEADDRINUSE, windows.WSAEACCES},
	ConnectionRefused: {windows.WSAECONNREFUSED, windows.ERROR_CONNECTION_REFUSED},
	ConnectionReset:   {windows.WSAECONNRESET, windows.WSAECONNABORTED, windows.ERROR_NETNAME_DELETED, windows.ERROR_CONNECTION_ABORTED},
	DiskFull:          {windows.ERROR_DISK_FULL, windows.ERROR_HANDLE_DISK_FULL},
	QuotaExceeded:     {windows.ERROR_DISK_QUOTA_EXCEEDED},
	ReadOnly:          {windows.ERROR_WRITE_PROTECT},
	DeviceFailure:     {windows.ERROR_IO_DEVICE, windows.ERROR_CRC, windows.ERROR_READ_FAULT, windows.ERROR_WRITE_FAULT},
	InvalidArgument:   {windows.ERROR_INVALID_PARAMETER, windows.WSAEINVAL},
}
