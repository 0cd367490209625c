// Package otlp tells a collector of traces what passes a node, by OpenTelemetry's protocol
// over HTTP.
//
// It offers [Exporter], a [trace.Sink] that follows the definition of kind monitoring. No
// message ever waits for it: what it cannot get rid of in time is lost, counted and told.
// It decides nothing of what is noted. It imports node/trace, node/internal/platform/netguard and odb.
package otlp
