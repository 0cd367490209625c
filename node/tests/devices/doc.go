// Package devices holds the tests of Modbus and OPC UA on complete nodes.
package devices
