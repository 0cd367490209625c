// Package file is the target that writes files through a file connection.
package file

import "signalbox.internal/node/internal/runtime/pipeline/target/output"

// Options are the settings of a file target.
type Options struct {
	output.Options
	Connection string `json:"connection"`
	// Reserve means that another target replaces files, possibly in the same folder, so this one must reserve its names.
	Reserve bool `json:"reserve,omitzero"`
}
