package api

// Prefix is the path below which every route of the API lies.
const Prefix = "/api/v1"
