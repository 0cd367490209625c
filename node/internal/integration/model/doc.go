// Package model declares the content of integration.yaml: one source, a list of steps and a list of targets.
// Only the generator and the editor read it; a node runs the generated code.
package model
