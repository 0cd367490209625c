package command

import (
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"

	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/internal/platform/winservice"
)

// StartCommand is how the node of a folder is started: by its service, where one is
// installed for that folder.
func StartCommand(dir string) string {
	if service, err := winservice.Installed(); err == nil && strings.EqualFold(service.Dir, dir) {
		return winservice.StartCommand
	}
	if service := serviceOf(os.DirFS("/"), dir); service != "" {
		return "systemctl enable --now " + service
	}
	return "signalbox run --dir " + screen.Quote(ShownDir(dir))
}

// HasService reports whether the packaged systemd unit runs the node in dir.
func HasService(dir string) bool { return serviceOf(os.DirFS("/"), dir) == "signalbox" }

// serviceOf returns the name of the systemd unit that runs the node of a folder; empty
// when there is none. root is the file system of the box.
func serviceOf(root fs.FS, dir string) string {
	for _, folder := range []string{"etc", "usr/local/lib", "usr/lib", "lib"} {
		units, err := fs.Glob(root, folder+"/systemd/system/signalbox*.service")
		if err != nil {
			continue
		}
		for _, unit := range units {
			text, err := fs.ReadFile(root, unit)
			if err != nil {
				continue
			}
			for line := range strings.Lines(string(text)) {
				if strings.HasPrefix(line, "ExecStart=") && strings.HasSuffix(strings.Replace(strings.TrimSpace(line), " --setup", "", 1), " run --dir "+dir) {
					return strings.TrimSuffix(path.Base(unit), ".service")
				}
			}
		}
	}
	return ""
}

// HandOver gives what root has made in a node's folder to the owner of the folder, who
// runs the node: the packages keep /var/lib/signalbox for the user signalbox.
func (a *App) HandOver(dir string) {
	if err := giveToOwner(dir); err != nil {
		a.Warn("cannot change the owner of the files in %s: %v", dir, err)
	}
}

// ShownDir is a folder as the user would type it: relative where that is shorter.
func ShownDir(dir string) string {
	wd, err := os.Getwd()
	if err != nil {
		return dir
	}
	rel, err := filepath.Rel(wd, dir)
	if err != nil || len(rel) > len(dir) {
		return dir
	}
	return rel
}

// PackagedDir is where the packages keep a node.
const PackagedDir = "/var/lib/signalbox"
