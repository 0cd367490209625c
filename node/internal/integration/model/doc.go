// Package model declares the content of integration.yaml: one source, a list of steps and a list of targets.
// Only the generator and the editor read it; a node runs the code that it generates from it.
package model
