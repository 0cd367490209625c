package main

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"signalbox.internal/build/testkit"
)

// winePackages rename, delete or lock files, or start processes. For a package that mostly does
// other things, the pattern selects the relevant tests, without their prefix.
var winePackages = []struct{ dir, tests string }{
	{"app", "Restart|Vault|BrokenSettings|BrokenList|RolloutsSurviveARestart|SavePieces|DownloadBackup|Reports|OldReportsGo|RemoveAndRestore"},
	{"app/vault", ".*"},
	{"node/config", "WriteTemplate|SetODB|UnreadableFile|FileAsEditorsSaveIt"},
	{"node/internal/connector/file", ".*"},
	{"node/internal/connector/folder", ".*"},
	{"node/internal/ops/backup", ".*"},
	{"node/internal/ops/project/folder", ".*"},
	{"node/internal/ops/recovery", ".*"},
	{"node/internal/ops/setup", ".*"},
	{"node/internal/platform/binstore", ".*"},
	{"node/internal/platform/datadir", ".*"},
	{"node/internal/platform/security", ".*"},
	{"node/internal/platform/supervise", ".*"},
	{"node/internal/platform/winservice", ".*"},
	{"node/internal/runtime/deploy", ".*"},
	{"node/internal/runtime/engine/python", ".*"},
	{"node/internal/runtime/engine/quickjs", "OrderService|Dependencies|Errors|BuildErrors"},
	{"node/internal/storage/kv/embedded", ".*"},
	{"node/internal/storage/lastgood", ".*"},
	{"node/internal/telemetry/audit", ".*"},
	{"node/internal/telemetry/logstore", ".*"},
	{"node/internal/telemetry/messagelog", "SizeLimit|DamagedFile|Killed|OpenSegmentIsDeletedLater"},
	{"node/service", "Spool.*"},
	{"odb/atomicfile", ".*"},
	{"odb/hostfs", ".*"},
	{"odb/replica", "MoveIntoGroup|MoveOutOfGroup|DamagedReplica|OnlyReplicaDamaged|Snapshot|LargeState|FailedTransferReusesCopy|OpenAlone|Packages"},
	{"odb/sqldb", "Check|Pragmas|OpenFileOfAnotherKind"},
	{"odb/sqldb/volume", ".*"},
	{"odb/transfer", ".*"},
}

// wineSuites runs the unit tests of [winePackages] as Windows programs.
func wineSuites(flags []string) (suites []suite, err error) {
	root, err := os.Getwd()
	if _, statErr := os.Stat("/usr/lib/wine/wine64"); err != nil || statErr != nil {
		return []suite{{name: "Wine", missing: "it is not installed; make chaos installs it on Debian"}}, err
	}
	python := "python"
	if installed, _ := fs.Glob(os.DirFS(root), ".tools/windows-python-*/complete"); len(installed) > 0 { // the pattern is valid
		python = "Z:" + filepath.Join(root, filepath.Dir(installed[0]), "python.exe")
	}
	flags = append(slices.Clone(flags), `-exec="`+filepath.Join(root, "build", "wine.sh")+`"`)
	for _, p := range winePackages {
		s := goSuite("Wine "+p.dir, append(slices.Clone(flags), "-run=^Test("+p.tests+")$"), "./"+p.dir)
		s.env = append(s.env, "GOOS=windows", "GOARCH=amd64", testkit.TierVariable+"="+string(testkit.Unit), testkit.PythonVariable+"="+python)
		s.inputs.paths = []string{"build/wine.sh", "build/windows/wine-shim.c"}
		suites = append(suites, s)
	}
	return suites, nil
}
