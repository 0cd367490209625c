// Package services tests durable workflows, the Zato API and "signalbox import zato" on complete nodes.
// It also measures the performance targets of workflows.
package services
