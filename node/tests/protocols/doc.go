// Package protocols tests channels and connections on complete nodes: Modbus and OPC UA (devices), TCP and
// HL7, SOAP, the OpenAPI document, and the admin routes behind their pages (objects). Where possible,
// the partner is an independent implementation, such as zeep, PHP's SOAP extension or kin-openapi.
package protocols
