package python

import (
	"os"
	"syscall"
	"time"
	"unsafe"

	"golang.org/x/sys/windows"

	"signalbox.internal/node/internal/platform/supervise"
)

const systemPath = `;C:\Windows\System32`

// memoryEvery is the interval at which the memory of a busy worker is measured.
const memoryEvery = 50 * time.Millisecond

// systemEnv returns the variables in which libraries look for the user and the home directory.
func systemEnv(home string) []string {
	name := "signalbox"
	if token, err := windows.GetCurrentProcessToken().GetTokenUser(); err == nil {
		if account, _, _, err := token.User.Sid.LookupAccount(""); err == nil {
			name = account
		}
	}
	return []string{"USERNAME=" + name, "USERPROFILE=" + home, "APPDATA=" + home, "LOCALAPPDATA=" + home, "TMP=" + home}
}

func processAttributes() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{CreationFlags: windows.CREATE_NEW_PROCESS_GROUP | windows.CREATE_NO_WINDOW}
}

// contain puts a worker in a job object, which kills it and its children when it is released or the
// node exits. If that fails, the worker still exits when its control link closes.
func contain(p *os.Process) (release func()) { return supervise.Contain(p) }

// residentMemory returns the working set of a process in bytes; 0 if unknown.
func residentMemory(pid int) int64 {
	process, err := windows.OpenProcess(windows.PROCESS_QUERY_LIMITED_INFORMATION, false, uint32(pid))
	if err != nil {
		return 0
	}
	defer windows.CloseHandle(process) //nolint:errcheck // it was only queried
	var counters struct {              // PROCESS_MEMORY_COUNTERS
		size, pageFaults uint32
		peak, workingSet uintptr
		_                [6]uintptr
	}
	query := windows.NewLazySystemDLL("kernel32.dll").NewProc("K32GetProcessMemoryInfo")
	_, _, _ = query.Call(uintptr(process), uintptr(unsafe.Pointer(&counters)), unsafe.Sizeof(counters))
	return int64(counters.workingSet)
}
