// Package workflowbench measures the performance targets of workflows on node processes.
package workflowbench
