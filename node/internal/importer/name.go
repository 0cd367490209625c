package importer

import "signalbox.internal/node/internal/platform/safename"

// CleanName converts another product's name into a valid name. It is empty when nothing is left.
func CleanName(name string) string { return safename.From(name) }

// Digest is a short text that stands for a longer one.
func Digest(text string) string { return safename.Digest(text) }
