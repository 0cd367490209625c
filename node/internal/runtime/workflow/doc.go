// Package workflow executes durable workflows. It replays a workflow's function against a run's
// history, executes the next request and stores the outcome. It checks no roles and redacts nothing.
package workflow
