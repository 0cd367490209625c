// Package devices holds the tests of device protocols, such as Modbus, on complete nodes.
package devices
