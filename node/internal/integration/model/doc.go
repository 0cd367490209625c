// Package model declares the content of integration.yaml: one source, a list of steps and a list of targets.
// Package generate validates and compiles it.
package model
