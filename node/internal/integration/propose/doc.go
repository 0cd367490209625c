// Package propose derives the settings of an integration from a sample and a target: formats, fields, types and
// matches. It also rewrites a model's paths when the source's shape changes. It does no I/O.
package propose
