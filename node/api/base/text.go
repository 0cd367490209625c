package base

// TextServiceFailed is the message of an uncaught error. Clients recognize it, so it must not change.
const TextServiceFailed = "the service failed"
