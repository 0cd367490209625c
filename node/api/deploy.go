package api

import (
	"fmt"
	"time"
)

// Package is the source of one package of services.
type Package struct {
	Name  string          `json:"name"`
	Files map[string]File `json:"files" jsonschema:"files by slash-separated path within the package"`
}

// NewPackage makes a package of files by path.
func NewPackage(name string, files map[string][]byte) Package {
	p := Package{Name: name, Files: make(map[string]File, len(files))}
	for path, content := range files {
		p.Files[path] = NewFile(content)
	}
	return p
}

// DeployRequest is code to be deployed: all packages in one revision, or none.
type DeployRequest struct {
	Packages []Package `json:"packages"`
	Reason   string    `json:"reason,omitempty" jsonschema:"reason recorded in the change log"`
	Force    bool      `json:"force,omitempty" jsonschema:"deploy even if a node cannot run the code; that node is taken out of rotation"`

	// Base makes a deployment that overwrites another one a conflict.
	Base map[string]string `json:"base,omitempty" jsonschema:"base version of each package, or empty if the package must be new; if another version is active, the response is 409 and current is a DeployedVersion"`
}

// DeployedVersion is what is in force of a package, in a conflict.
type DeployedVersion struct {
	Package  string    `json:"package"`
	Hash     string    `json:"hash" jsonschema:"empty if no version of the package is active"`
	Service  string    `json:"service,omitempty" jsonschema:"one of the package's services"`
	Revision int64     `json:"revision,omitempty" jsonschema:"the revision that activated this version"`
	At       time.Time `json:"at"`
	By       string    `json:"by,omitempty"`
}

// Deployed says what a deployment did, and which nodes run it.
type Deployed struct {
	Package  string            `json:"package" jsonschema:"package name, or several separated by commas"`
	Revision int64             `json:"revision"`
	Services []string          `json:"services" jsonschema:"services of all packages"`
	Packages []DeployedPackage `json:"packages"`
	Nodes    []DeployedNode    `json:"nodes"`
}

// DeployedPackage is one package after a deployment.
type DeployedPackage struct {
	Package  string   `json:"package"`
	Hash     string   `json:"hash"`
	Services []string `json:"services"`
	Changed  bool     `json:"changed" jsonschema:"false if identical code was already deployed"`

	Warnings []BuildMessage `json:"warnings,omitempty" jsonschema:"code that may not behave as it appears to"`
}

// DeployedNode says whether a node runs the new code.
type DeployedNode struct {
	Name   string `json:"name"`
	OK     bool   `json:"ok"`
	Error  string `json:"error,omitempty"`
	File   string `json:"file,omitempty"`
	Line   int    `json:"line,omitempty"`
	Column int    `json:"column,omitempty"`
}

// BuildMessage is one error of the compiler.
type BuildMessage struct {
	Package string `json:"package,omitempty"`
	File    string `json:"file"`
	Line    int    `json:"line" jsonschema:"one-based; 0 if unknown"`
	Column  int    `json:"column" jsonschema:"one-based; 0 if unknown"`
	Text    string `json:"text"`
	Code    string `json:"code,omitempty" jsonschema:"category of the message, if it has one: library, api, not_deployed, lost_service, environment, path, user_config or service_in_use"`
}

// String writes "file:line:column: text".
func (m BuildMessage) String() string {
	switch {
	case m.File == "":
		return m.Text
	case m.Line == 0:
		return m.File + ": " + m.Text
	case m.Column == 0:
		return fmt.Sprintf("%s:%d: %s", m.File, m.Line, m.Text)
	}
	return fmt.Sprintf("%s:%d:%d: %s", m.File, m.Line, m.Column, m.Text)
}
