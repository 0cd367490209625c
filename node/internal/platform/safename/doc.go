// Package safename converts the names that other products use into valid names of definitions and topics.
package safename
