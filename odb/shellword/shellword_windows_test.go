package shellword

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
)

// The test runs itself through cmd.exe, and then prints its arguments.
func TestCmdReadsQuotedWords(t *testing.T) {
	if flag.NArg() > 0 {
		fmt.Printf("%+q\n", flag.Args())
		return
	}
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	words := []string{`C:\My Data [ü]`, `C:\My Data\`, "R&D", "", "a,b;c^d|e", "O'Brien (2)", `\\host\c$\node`}
	line := Quote(self) + " -test.run " + t.Name()
	for _, word := range words {
		line += " " + Quote(word)
	}
	cmd := exec.Command("cmd.exe")
	cmd.SysProcAttr = &syscall.SysProcAttr{CmdLine: `cmd.exe /s /c "` + line + `"`}
	if got, err := cmd.CombinedOutput(); err != nil || !strings.Contains(string(got), fmt.Sprintf("%+q", words)) {
		t.Errorf("%s printed %s, %v", line, got, err)
	}
}
