// Package zatoapi implements the built-in services that Zato's clients call: ping, and the REST
// publish/subscribe APIs of Zato 4.1 and 3.2. It translates their requests into operations of package topics.
//
// The services are compiled into every node, but have no definitions until an import or a user creates them.
// They authenticate callers themselves, because Zato's clients expect its error format, so their channels
// need pass_authorization. The message log never stores that header, so a resend cannot consume messages.
package zatoapi
