// Package hl7 holds the tests of TCP channels and HL7 on complete nodes.
package hl7
