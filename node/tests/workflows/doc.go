// Package workflows tests durable workflows on complete nodes.
package workflows
