package odb

import (
	"path"
	"strings"

	"signalbox.internal/odb/message"
)

var folderRoot = message.Template{Code: "folder_root", Text: "must be a folder path such as orders or /srv/orders, without .. or surrounding whitespace"}

// FolderRules are what an outgoing connection of type folder leads to.
type FolderRules struct {
	Root string `json:"root" title:"Folder" help:"A relative path is resolved under the node's files directory (DIR/files) and created if missing. An absolute path must be one of the node's file_roots, or inside one." default:"." example:"/srv/orders" rank:"2" class:"site"`
}

// Validate implements [Spec].
func (r *FolderRules) Validate() Faults {
	var f Faults
	switch {
	case r.Root == "" || strings.TrimSpace(r.Root) != r.Root || strings.ContainsRune(r.Root, 0):
	case !strings.HasPrefix(path.Clean(r.Root)+"/", "../"): // the same on every replica's operating system
		return nil
	}
	f.Report("/root", folderRoot.New().Extended(", got %q", r.Root))
	return f
}
