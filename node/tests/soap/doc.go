// Package soap tests SOAP channels and calls on a complete node against two independent
// implementations: Python's zeep and PHP's SOAP extension.
package soap
