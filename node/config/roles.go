package config

import (
	"fmt"
	"slices"
	"strings"
)

// What a node does for its cluster.
const (
	RoleServer    = "server"    // answers requests, and does the runs of jobs
	RoleScheduler = "scheduler" // may lead the scheduler
	RoleBalancer  = "balancer"  // hands requests on; every node does
)

// RoleList returns the roles of the node as others are told them.
func (c *Config) RoleList() []string {
	list := []string{RoleBalancer}
	for role := range strings.SplitSeq(c.Roles, ",") {
		if role = strings.TrimSpace(role); role != "" && !slices.Contains(list, role) {
			list = append(list, role)
		}
	}
	slices.Sort(list)
	return list
}

// HasRole reports whether the node does something for its cluster.
func (c *Config) HasRole(role string) bool { return slices.Contains(c.RoleList(), role) }

func checkRoles(text string) error {
	for role := range strings.SplitSeq(text, ",") {
		if !slices.Contains([]string{RoleServer, RoleScheduler, RoleBalancer}, strings.TrimSpace(role)) {
			return fmt.Errorf("is %q; expected server, scheduler or both (comma-separated), or balancer for a node that only forwards requests", text)
		}
	}
	return nil
}
