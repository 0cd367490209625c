package base

// TextServiceFailed is the message of an uncaught error. Clients recognize it, so it must not change.
const TextServiceFailed = "the service failed"

// TextServiceLog is the message of a log event that carries a service's own text. Stored logs have it, so it must not change.
const TextServiceLog = "service log"
