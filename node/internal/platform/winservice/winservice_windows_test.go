package winservice

import (
	"crypto/sha1"
	"encoding/binary"
	"fmt"
	"strings"
	"testing"
	"time"
	"unicode/utf16"

	"golang.org/x/sys/windows"
	"golang.org/x/sys/windows/svc"
)

const installerSID = "S-1-5-80-956008885-3418522649-1831038044-1853292631-2271478464"

func TestAccountSID(t *testing.T) {
	for name, want := range map[string]string{"TrustedInstaller": installerSID, Name: accountSID} {
		text, _ := binary.Append(nil, binary.LittleEndian, utf16.Encode([]rune(strings.ToUpper(name))))
		hash := sha1.Sum(text)
		var n [5]uint32
		binary.Decode(hash[:], binary.LittleEndian, &n)
		if got := fmt.Sprintf("S-1-5-80-%d-%d-%d-%d-%d", n[0], n[1], n[2], n[3], n[4]); got != want {
			t.Errorf("%s: got %s, want %s", name, got, want)
		}
	}
}

func TestUntrusted(t *testing.T) {
	const me, other = "S-1-5-21-1-2-3-1001", "S-1-5-21-1-2-3-1002"
	const usersAdd = "O:SY" + privateDir + "(A;OICIIO;GA;;;CO)(A;CI;0x116;;;BU)"
	for name, c := range map[string]struct {
		list   string
		rights windows.ACCESS_MASK
		want   string
	}{
		"created by Install":          {"O:BA" + sharedDir, writeRights, ""},
		"the installing user's":       {"O:" + me + "D:(A;;FA;;;" + me + ")", writeRights, ""},
		"like the system drive":       {"O:" + installerSID + sharedDir + "(A;OICIIO;0xe0010000;;;AU)(A;;0x4;;;AU)", replaceRights, ""},
		"like ProgramData, as parent": {usersAdd, replaceRights, ""},
		"like ProgramData, for data":  {usersAdd, writeRights, "S-1-5-32-545"},
		"users can modify the parent": {"O:BA" + privateDir + "(A;ID;0x1301bf;;;AU)", replaceRights, "S-1-5-11"},
		"created by another user":     {"O:" + other + privateDir, replaceRights, other},
		"a user can change the list":  {"O:BA" + privateDir + "(A;;WD;;;" + other + ")", replaceRights, other},
		"a user is denied":            {"O:BAD:(D;;FA;;;" + other + ")", writeRights, ""},
		"no list":                     {"O:BA", replaceRights, "S-1-1-0"},
	} {
		sd, err := windows.SecurityDescriptorFromString(c.list)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if got := untrusted(sd, c.rights, me); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestHandlerWaitsForTheDrain(t *testing.T) {
	for cmd, accept := range map[svc.Cmd]svc.Accepted{svc.Stop: svc.AcceptStop, svc.PreShutdown: svc.AcceptPreShutdown, svc.Shutdown: svc.AcceptShutdown} {
		requests, status := make(chan svc.ChangeRequest), make(chan svc.Status, 1000)
		stopped, drained, exited := make(chan struct{}), make(chan int), make(chan uint32)
		go func() {
			_, code := handler{work: func() int { return <-drained }, stop: func() { close(stopped) }, stopTimeout: time.Minute}.Execute(nil, requests, status)
			exited <- code
		}()
		if s := <-status; s.State != svc.Running || s.Accepts&accept == 0 {
			t.Errorf("before control %d: %+v", cmd, s)
		}
		requests <- svc.ChangeRequest{Cmd: cmd}
		<-stopped
		if s := <-status; s.State != svc.StopPending || s.WaitHint != 60000 {
			t.Errorf("after control %d: %+v", cmd, s)
		}
		drained <- 5
		if code := <-exited; code != 5 {
			t.Errorf("control %d: exit code %d, want 5", cmd, code)
		}
	}
}
