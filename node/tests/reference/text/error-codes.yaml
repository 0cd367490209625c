# Descriptions for docs/reference/error-codes.md, in Markdown. TestPages fails if a code or status
# in the sources is missing here, or if a code listed here no longer exists. After editing, run: make docs

- title: HTTP channels
  intro: Clients of an [HTTP channel](http-channels.md#errors) can receive these codes, as well as those in the next two sections and any error that the service does not catch.
  codes:
    - code: address_not_permitted
      status: [403]
      meaning: The client's address is not in the channel's `allow_ips`.
    - code: body_not_allowed
      status: [400]
      meaning: The request has a body, but the channel does not accept one.
    - code: body_timeout
      status: [408]
      meaning: The client sent the request body too slowly. See `body_timeout` in [node.toml](node-toml.md).
    - code: body_too_large
      status: [413]
      meaning: The request body exceeds the channel's size limit.
    - code: credentials_unavailable
      status: [503]
      meaning: The node cannot read the secret of the channel's security definition. Check that the environment variable, file or credential that it refers to exists on this node.
    - code: forbidden
      status: [403]
      meaning: The credentials are valid, but lack a required claim or match a security definition that the channel does not list.
    - code: empty_file
      status: [400]
      meaning: A file has no content, and either the service's input schema rejects that or the channel has `file.empty=fail`.
    - code: invalid_answer
      status: [500]
      meaning: The service's response cannot be encoded or sent. Check the trace for the cause.
    - code: invalid_body
      status: [400]
      meaning: The request body is truncated or is not valid for its content type, or a service read a damaged mail attachment.
    - code: invalid_frame
      status: [400]
      meaning: A TCP channel received an incomplete frame, or bytes outside a frame. Check that both sides use the same framing.
    - code: invalid_path
      status: [400]
      meaning: The request path is malformed or not in canonical form.
    - code: invalid_query
      status: [400]
      meaning: The query string is invalid.
    - code: keys_unavailable
      status: [503]
      meaning: The node has not yet fetched the keys to verify JWTs. Check `jwks_url` and `jwks_allow` in the security definition.
    - code: memory_full
      status: [503]
      meaning: Request bodies in progress have used up the memory reserved for them. Retry later.
    - code: method_not_allowed
      status: [405]
      meaning: The path does not support this method. For a channel's path, the `Allow` header lists the supported methods.
    - code: not_acceptable
      status: [406]
      meaning: The response is not available in a format that the `Accept` header allows. The service has already run.
    - code: not_found
      status: [404]
      meaning: No channel matches the path.
    - code: origin_not_allowed
      status: [403]
      meaning: A web page opened a WebSocket connection, but its origin is not in the channel's `socket.origins`. Or it called an MCP channel, and its origin is not in `cors.origins`.
    - code: too_many_connections
      status: [503]
      meaning: The node has reached the channel's `socket.max_connections`.
    - code: upgrade_required
      status: [426]
      meaning: The channel accepts only WebSocket connections, or the client offered none of its subprotocols.
    - code: delivery_in_progress
      status: [503]
      meaning: An earlier attempt of this signed webhook is still being processed. Retry after the time in `Retry-After`.
    - code: deduplication_unavailable
      status: [503]
      meaning: A signed webhook was not processed, because the ODB that detects duplicates is unavailable. Retry later.
    - code: idempotency_key_reused
      status: [422]
      meaning: An asynchronous channel has accepted this `Idempotency-Key` with another body or query. The request was not stored. Use a new key for each message.
    - code: rate_limited
      status: [429]
      meaning: The channel's rate limit was exceeded. Retry after the time in `Retry-After`.
    - code: service_unavailable
      status: [503]
      meaning: The channel's service is not loaded on this node. Retry, and check `signalbox status` if the error persists.
    - code: unauthorized
      status: [401]
      meaning: Credentials are missing, invalid or expired.
    - code: unsupported_media_type
      status: [415]
      meaning: The channel does not accept the request's content type, character set or content encoding.

- title: MCP tools
  intro: A tool of an [MCP channel](mcp.md) returns these codes in a tool error, whose HTTP status is 200. The message log has the status in this table.
  codes:
    - code: error_status
      meaning: The service responded with a status of 400 or above.
    - code: read_only
      status: [500]
      meaning: The tool is `read_only`, and its service tried to change data.
    - code: tool.caller_unknown
      status: [403]
      meaning: The tool writes or reads runs, and the token or certificate names no user.
    - code: tool.invalid_result
      status: [500]
      meaning: The service has succeeded, but its result violates its output type. Correct the service or the type.
    - code: tool.no_result
      status: [409]
      meaning: The call with this `request_id` has taken effect, but its result was not stored.
    - code: tool.not_found
      status: [404]
      meaning: The channel does not list the tool. The client gets the JSON-RPC error -32602 instead of this code.
    - code: tool.not_resent
      status: [409]
      meaning: An operator resent a call that had no effect. Only the agent can repeat it.
    - code: tool.outcome_unknown
      status: [409]
      meaning: The call with this `request_id` was interrupted, and may have taken effect. An operator must settle or release it.
    - code: tool.request_id_reused
      status: [409]
      meaning: The caller has used this `request_id` for this tool with other arguments.
    - code: tool.run_not_found
      status: [404]
      meaning: The caller has not started this run, the channel does not list its workflow, or retention has deleted it.
    - code: tool.running
      status: [409]
      meaning: The call with this `request_id` is still running. Repeat it later.
    - code: tool.unavailable
      status: [503]
      meaning: The attempt did nothing, because the service or the ODB is unavailable. Repeat it later.

- title: Load balancer
  intro: The [load balancer](balancer.md) on the traffic port returns these codes.
  codes:
    - code: busy
      status: [503]
      meaning: The node is at its concurrency limit, and the request timed out in the queue. Retry later, or add capacity.
    - code: draining
      status: [503]
      meaning: The node is draining and accepts no new requests. Retry on another node.
    - code: invalid_target
      status: [400]
      meaning: The request target is not a path on this server.
    - code: node_failed
      status: [502]
      meaning: The node that was handling the request failed before it responded. The request may have been processed, so retry only if it is idempotent.
    - code: node_lost
      status: [504]
      meaning: The node that was handling the request stopped responding. The request may still be processed, so retry only if it is idempotent.
    - code: not_ready
      status: [503]
      meaning: The node is not ready to serve requests. Retry, and check `signalbox status` if the error persists.
    - code: queue_full
      status: [503]
      meaning: The node is at its concurrency limit, and its queue is full. Retry later, or add capacity.
    - code: shed
      status: [503]
      meaning: The node is at its concurrency limit, and requests with a higher priority are queued. Retry later.
    - code: too_many_of_source
      status: [429]
      meaning: The client's address has too many concurrent requests.
    - code: unreadable
      status: [400]
      meaning: The request could not be read completely.

- title: HTTP protocol
  intro: The traffic port rejects these requests before it routes them.
  codes:
    - code: expectation_failed
      status: [417]
      meaning: The `Expect` header has a value other than `100-continue`.
    - code: header_too_large
      status: [431]
      meaning: The request headers are too large or too numerous. See `max_header` in [node.toml](node-toml.md).
    - code: malformed_request
      status: [400]
      meaning: The request is not valid HTTP.
    - code: request_timeout
      status: [408]
      meaning: The request headers did not arrive within `read_header_timeout`.
    - code: target_too_long
      status: [414]
      meaning: The request URL is too long.
    - code: tls_required
      status: [400]
      meaning: A plain HTTP request was sent to an HTTPS port. Use `https://`.
    - code: unknown_transfer_encoding
      status: [501]
      meaning: The request uses a transfer encoding other than `chunked`.
    - code: unsupported_version
      status: [505]
      meaning: The HTTP version is not 1.0, 1.1 or 2.

- title: Service calls
  intro: 'Any caller of a service can receive these codes: a channel, a job, the admin API or another service. Channel clients do not see the underlying cause; it is recorded in the trace.'
  codes:
    - code: blob_not_found
      status: [500]
      meaning: The service used a [blob](../tasks/binary-data.md) that it had released, or one from another call.
    - code: blob_unreadable
      status: [500]
      meaning: The file behind a blob was truncated or became unavailable during the call.
    - code: canceled
      status: [499, 503]
      meaning: The caller disconnected or canceled the call. With 503, the node or channel stopped before the work was finished.
    - code: internal
      status: [500]
      meaning: The service failed with an unexpected error. Check the trace for the cause and stack trace.
    - code: invalid_arguments
      status: [500]
      meaning: The service passed invalid arguments to an SDK function. Fix the service's code.
    - code: invalid_gzip
      status: [400]
      meaning: The blob passed to `blobs.gunzip` is not valid gzip, or is truncated.
    - code: invalid_input
      status: [400, 422]
      meaning: The input does not match the service's input schema. The status 422 marks a rejected message of an HL7 file.
    - code: invalid_output
      status: [500]
      meaning: The result does not match the service's output schema or cannot be encoded as JSON.
    - code: invoke_too_deep
      status: [508]
      meaning: Calls between services are nested too deeply. Look for services that call each other in a loop.
    - code: out_of_memory
      status: [500]
      meaning: The call exceeded its memory limit. Process less data at a time, or raise `service_memory` (for Python, `python_memory`) in [node.toml](node-toml.md).
    - code: worker_failed
      status: [500, 503]
      meaning: The Python worker process crashed, exited or could not load its package. The call may have run in part and is not repeated. The next call starts a new worker.
    - code: pgp_invalid
      status: [400]
      meaning: A file or blob is not a [PGP](../tasks/pgp.md) message, is truncated or modified, or has other data after the message.
    - code: pgp_key
      status: [500]
      meaning: A security definition that is named as a PGP key is missing, disabled or cannot be loaded, or has no valid key for the operation.
    - code: pgp_recipient
      status: [400]
      meaning: The PGP message is not encrypted for any of the named keys.
    - code: pgp_signature
      status: [400]
      meaning: The PGP message has no valid signature by one of the named keys, or that key is expired, revoked or weak.
    - code: pgp_unprotected
      status: [400]
      meaning: The PGP message is not encrypted, or has no integrity protection. The sender must change their settings.
    - code: service_busy
      status: [503]
      meaning: The service has reached its `max_in_flight` limit, or the node has no capacity for another call. Retry later.
    - code: service_disabled
      status: [503]
      meaning: The service is disabled in its definition.
    - code: service_not_found
      status: [404]
      meaning: No service has this name. A channel reports this as `service_unavailable` for its own service, and as `internal` for a nested call.
    - code: spool_full
      status: [507]
      meaning: The blobs of the running calls have reached `spool_size` in [node.toml](node-toml.md), or the disk of the data directory is almost full or not writable.
    - code: stack_overflow
      status: [500]
      meaning: The service exceeded the maximum call stack depth. Look for unbounded recursion.
    - code: timeout
      status: [504]
      meaning: The call exceeded its deadline, or a remote system did not respond in time. Operations that it had already started may have taken effect.
    - code: too_large
      status: [413, 500, 502]
      meaning: An input, argument, stored value or result exceeds its size limit. The status is 502 if an HTTP response exceeds the connection's `max_answer`, and 500 for files, SQL results and the arguments of a host operation.
    - code: unknown_operation
      status: [500]
      meaning: The service used a host operation that does not exist or is not available in this context, such as while its package is loading.
    - code: outcome_unknown
      status: [424]
      meaning: An integration's run waits for the decision about [rows that may have been inserted](guarantees/records.md#unconfirmed-commits).
    - code: removal_unconfirmed
      status: [409]
      meaning: A [mirror](builder/target-sql.md#confirm-a-removal) waits for a decision in To do before it removes rows.

- title: Outgoing connections
  intro: Services receive these codes from [HTTP](../tasks/rest-apis.md), [SQL](../tasks/sql.md) and [file](../tasks/files.md) operations. The status is what a channel returns if the service does not catch the error.
  codes:
    - code: address_not_allowed
      status: [500]
      meaning: The [address guard](security.md#address-guard) blocked the destination. If it is legitimate, add its network to the connection's `allow` field.
    - code: file_failed
      status: [500, 400, 403, 410]
      meaning: A file operation failed. `details.reason` is `not_found`, `exists`, `not_allowed` or `failed`. A file channel records status 403 if the node has no permission to read an incoming file, 400 if a changed HL7 file has unresolved skipped messages, a file [may be a copy of an interrupted one](connections/folder.md#copied-folders) or a rehearsed channel would not pick up the file, and 410 if the file disappeared before it was read completely.
    - code: outgoing_down
      status: [503]
      meaning: The operation was not attempted, for example because the connection is disabled, its circuit breaker is open or the node is stopping. It is safe to retry.
    - code: outgoing_failed
      status: [422, 424, 502]
      meaning: The remote system was unreachable or failed. The operation may have taken effect. A final HL7 `AE` has the status 422, and a missing application acknowledgement 424. The status is 424 for an unconfirmed write to a device, which channels and jobs do not retry.
    - code: outgoing_rate_limited
      status: [503]
      meaning: The request was not sent, because the connection's `rate_limit` had no free slot before the call's deadline. `details.retry_after_ms` is the time until the next one.
    - code: outgoing_throttled
      status: [503]
      meaning: The connection has `wait_throttled`, and the call could not wait for the pause after a 429 response. Background work also gets it after a mail server has rejected the account. The request was rejected or not sent. It is safe to retry after `details.retry_after_ms`.
    - code: outgoing_not_found
      status: [500]
      meaning: No outgoing connection of the required type has this name.
    - code: sql_failed
      status: [500]
      meaning: The database rejected the statement, or its result cannot be read. For a constraint violation, `details.constraint` is `unique`, `foreign_key`, `not_null` or `check`, with `details.constraint_name` and `details.column` if the database names them. `details.reason` is set if an earlier error aborted the [transaction](connections/sql.md#transaction-rules), or if waiting for a connection would deadlock.

- title: Shared state
  intro: Services receive these codes from the [key/value store, caches, dictionaries, locks and idempotent operations](state.md). The status is what a channel returns if the service does not catch the error.
  codes:
    - code: cache.not_found
      status: [500]
      meaning: No cache has this name. Create one with `signalbox set cache NAME`.
    - code: dictionary.code
      status: [422]
      meaning: The dictionary has no translation for this code. Add an entry, or pass a `default`.
    - code: dictionary.not_found
      status: [500]
      meaning: No dictionary has this name.
    - code: dictionary.system
      status: [500]
      meaning: The dictionary has no system with this name.
    - code: variable.not_found
      status: [500]
      meaning: No [variable](../tasks/variables.md) has this name. Create one with `signalbox set variable NAME value=VALUE`.
    - code: secret.not_found
      status: [500]
      meaning: No [secret](../tasks/secrets.md) has this name.
    - code: secret.denied
      status: [500]
      meaning: The secret does not list the service's package, it is not readable, or the call is a trial.
    - code: secret.unavailable
      status: [503]
      meaning: This node cannot read the secret's value, for example because its file or environment variable is missing.
    - code: topic.full
      status: [503]
      meaning: A subscription of the [topic](../tasks/topics.md), or the asynchronous channel, has reached `topic.max_messages` or `topic.max_bytes`, or the ODB's [disk is nearly full](guarantees/cluster.md#disk-space). The message was not stored for any subscription. `signalbox topics` shows the backlogs.
    - code: topic.no_subscription
      status: [503]
      meaning: No channel subscribes to the topic, so the message was not stored. The admin API returns this code with status 404.
    - code: topic.outcome_unknown
      status: [503]
      meaning: The ODB did not confirm the message, so it may or may not have been stored. Publish it again with the same `id` or `Idempotency-Key`.
    - code: topic.unavailable
      status: [503]
      meaning: The ODB is unavailable, overloaded or not writable. The message was not stored.
    - code: kv.away
      status: [503]
      meaning: Redis is unavailable, and the operation was not performed. `signalbox status` shows the reason.
    - code: kv.full
      status: [503]
      meaning: Redis is out of memory or disk space. Delete keys, set them to expire, or free space.
    - code: kv.key
      status: [500]
      meaning: The key is empty, too long or contains invalid characters.
    - code: kv.number
      status: [500]
      meaning: The value or the result of an increment is not a 64-bit integer.
    - code: kv.type
      status: [500]
      meaning: The key holds a different type. A key is either a value, a list or a hash.
    - code: kv.unknown
      status: [503]
      meaning: Redis did not confirm the write, so it may or may not have been applied.
    - code: lock.held
      status: [503]
      meaning: Another call held the lock for the entire wait. Retry, or wait longer.
    - code: lock.own
      status: [500]
      meaning: This call or a parent call already holds the lock, so waiting would deadlock.
    - code: odb.away
      status: [503]
      meaning: The ODB, which `ctx.lock` and `ctx.once` require, is unavailable. Retry later.
    - code: once.lost
      status: [409]
      meaning: 'An earlier attempt was interrupted, and its outcome is unknown. Check whether it took effect, then run `signalbox once settle` or `signalbox once release`.'
    - code: once.no_answer
      status: [409]
      meaning: The operation has already completed, but its result was not stored because it was too large or not valid JSON.
    - code: once.own
      status: [500]
      meaning: The operation is already running in this call or a parent call.
    - code: once.running
      status: [503]
      meaning: Another call was running the operation for the entire wait. Retry later.
    - code: once.taken
      status: [409]
      meaning: The operation completed after its claim had expired, and another call started it too. Check the remote system for a duplicate.

- title: Standard library
  intro: Services receive these codes from the [standard library](../../node/sdk/typescript/README.md#errors). If a service does not catch one, a channel returns it with status 500 and without the message.
  codes:
    - code: charset.invalid
      meaning: The input contains bytes that are not valid in its character set.
    - code: charset.letter
      meaning: The output contains a character that the character set cannot represent. Use UTF-8 or another character set.
    - code: charset.unknown
      meaning: The character set is not supported.
    - code: csv.delimiter
      meaning: The delimiter is ambiguous or differs from the configured one. Set the `delimiter` option.
    - code: csv.header
      meaning: A column name is missing, empty or duplicated.
    - code: csv.limit
      meaning: The CSV text has too many fields or is too large.
    - code: csv.options
      meaning: The delimiter, quote or comment character is invalid.
    - code: csv.syntax
      meaning: The CSV text is malformed, or a line has the wrong number of fields.
    - code: csv.value
      meaning: A row cannot be written as CSV (`details.row`), or a field cannot be converted to its type (`details.line`, `details.field`).
    - code: date.pattern
      meaning: The date pattern is invalid.
    - code: date.range
      meaning: A date or an amount of time is out of range.
    - code: date.text
      meaning: The text does not match the date format or is not a valid date.
    - code: date.unit
      meaning: The unit of time or day of the week is unknown.
    - code: date.zone
      meaning: The time zone is unknown. Use an IANA name such as `Europe/Berlin`.
    - code: decimal.format
      meaning: The group or decimal separator is invalid.
    - code: decimal.invalid
      meaning: The value is not a decimal number.
    - code: decimal.limit
      meaning: The number has too many digits.
    - code: decimal.mode
      meaning: The rounding mode is unknown.
    - code: decimal.scale
      meaning: The scale is out of range.
    - code: decimal.zero
      meaning: The divisor is zero.
    - code: eml.invalid
      meaning: The file is not a MIME message, or none of its parts can be read.
    - code: encoding.base64
      meaning: The value is not valid Base64.
    - code: encoding.hex
      meaning: The value is not hexadecimal.
    - code: encoding.text
      meaning: The bytes are not valid UTF-8. Request Base64 instead.
    - code: form.limit
      meaning: The form has too many fields.
    - code: form.syntax
      meaning: The form contains an invalid escape sequence.
    - code: form.value
      meaning: The values are not an object, or one of them is not a string, number or boolean.
    - code: hash.algorithm
      meaning: The hash or HMAC algorithm is not supported.
    - code: hl7.charset
      meaning: The HL7 message cannot be decoded or encoded in its character set. Check MSH-18.
    - code: hl7.limit
      meaning: The HL7 message has too many fields or values, or is too large.
    - code: hl7.path
      meaning: The path is not of the form PID-5.1, PID-3[2].1 or OBX[2]-5, or it cannot be set.
    - code: hl7.syntax
      meaning: The text is not a single HL7 v2 message, or its delimiters are invalid.
    - code: hl7.value
      meaning: A segment, field or acknowledgement code cannot be written as HL7.
    - code: hmac.key
      meaning: The HMAC key is empty.
    - code: json.depth
      meaning: The JSON is nested too deeply.
    - code: json.missing
      meaning: No value exists at the JSON pointer.
    - code: json.number
      meaning: A number is too large.
    - code: json.pointer
      meaning: The JSON pointer is invalid.
    - code: json.syntax
      meaning: The text is not valid JSON, or the value cannot be encoded as JSON.
    - code: library.arguments
      meaning: An argument is unknown, missing or of the wrong type. `details` lists each problem.
    - code: library.deadline
      meaning: The call timed out or was canceled before the function finished.
    - code: library.limit
      meaning: The input, the result or the amount of work exceeds a [limit](../../node/sdk/typescript/README.md#limits).
    - code: random.length
      meaning: The requested number of random bytes is out of range.
    - code: random.version
      meaning: The UUID version is not 4 or 7, or the UUID could not be generated.
    - code: template.limit
      meaning: The template, its output or the amount of work exceeds a limit.
    - code: template.syntax
      meaning: The template cannot be parsed.
    - code: template.value
      meaning: The template cannot be rendered with the given data.
    - code: url.syntax
      meaning: The URL or one of its escape sequences is invalid.
    - code: xlsx.cell
      meaning: A cell has an error such as `#N/A`. Correct its formula, or set the `errors` option to `text`.
    - code: xlsx.header
      meaning: A column name is missing, unknown or duplicated. Set the `skip` or `columns` option.
    - code: xlsx.invalid
      meaning: The file is not a workbook, or is damaged.
    - code: xlsx.sheet
      meaning: The workbook has no such sheet. The message lists its sheets.
    - code: xlsx.unsupported
      meaning: The workbook is encrypted, or is in another format such as `.xls`, `.ods` or CSV.
    - code: xlsx.value
      meaning: A row cannot be written, or a cell exceeds 32,767 characters.
    - code: xml.doctype
      meaning: The document has a DOCTYPE with declarations, which is not allowed.
    - code: xml.limit
      meaning: The document or XPath expression exceeds a size, depth or step limit.
    - code: xml.namespace
      meaning: A namespace prefix is undeclared or has conflicting declarations.
    - code: xml.options
      meaning: The XML options are invalid or conflict with each other.
    - code: xml.syntax
      meaning: The document is not well-formed XML.
    - code: xml.value
      meaning: The value cannot be written as XML.
    - code: xpath.syntax
      meaning: The XPath expression is invalid.
    - code: xpath.value
      meaning: The XPath expression cannot be evaluated, for example because it uses an unsupported function.
    - code: zip.entry
      meaning: The archive has no such file, or a file name is invalid or duplicated.
    - code: zip.invalid
      meaning: The file is not a zip archive, or is damaged.
    - code: zip.unsupported
      meaning: An entry is encrypted or uses a compression method other than Deflate, or the archive is in another format.

- title: Admin API
  intro: The [admin API](admin-api.md) returns these codes. When it invokes a service, it also returns the service's errors, with the service's name in `service`.
  codes:
    - code: authorization_pending
      status: [409]
      meaning: The user has not confirmed the code of a device flow yet. Repeat the request after the flow's interval.
    - code: bad_request
      status: [400]
      meaning: The body is not valid JSON, or a parameter is invalid.
    - code: build_failed
      status: [422]
      meaning: The service code does not compile, and nothing was changed. `messages` lists the compiler errors.
    - code: conflict
      status: [409]
      meaning: The object already exists, is in use or was changed concurrently, or its state does not allow the operation. After a concurrent change, review `current` and retry.
    - code: destination_failed
      status: [424]
      meaning: The connection of a backup schedule cannot list or read its files. `detail` has the cause.
    - code: forbidden
      status: [403]
      meaning: The request is not permitted, usually because the caller's [role](security.md#roles) is insufficient.
    - code: internal
      status: [500]
      meaning: An unexpected error occurred. Search the node's log for the correlation ID.
    - code: invalid
      status: [422]
      meaning: The input failed validation. `errors` lists the invalid fields.
    - code: method_not_allowed
      status: [405]
      meaning: The route does not support this method.
    - code: not_applicable
      status: [400]
      meaning: The object does not support this operation. For example, only outgoing connections can be pinged.
    - code: not_found
      status: [404]
      meaning: The route or object does not exist.
    - code: precondition_required
      status: [428]
      meaning: The request requires an `If-Match` header.
    - code: second_factor_required
      status: [401]
      meaning: The password is correct, but the code of the second factor is missing, wrong or already used. Repeat the sign-in with `code`.
    - code: enrollment_required
      status: [401]
      meaning: The account must set up a second factor. Repeat the sign-in with the `ticket` from `enrollment` and a `code` of its key.
    - code: send_file_exists
      status: [409]
      meaning: The channel's folder already has a file with the name of the one that was [sent](../tasks/send.md).
    - code: send_file_name
      status: [422]
      meaning: The name of the sent file is invalid, or the channel would not read it.
    - code: send_other_path
      status: [422]
      meaning: The method or path of the sent request does not belong to the channel.
    - code: send_paused
      status: [409]
      meaning: The channel or the cluster is paused, so nothing was sent.
    - code: slow_down
      status: [409]
      meaning: Like `authorization_pending`, but increase the interval by 5 seconds.
    - code: starting
      status: [503]
      meaning: The node is starting and waiting for the other ODB replicas. Its log shows the progress.
    - code: timeout
      status: [504, 499]
      meaning: The request timed out (504), or the client disconnected (499). Check the current state before you retry a change.
    - code: too_large
      status: [413]
      meaning: The request body or a value in it exceeds the size limit.
    - code: too_many_requests
      status: [429]
      meaning: The client made too many attempts, such as failed sign-ins. Retry after the time in `Retry-After`.
    - code: unauthorized
      status: [401]
      meaning: The token, password or session is missing, invalid or expired.
    - code: unavailable
      status: [503, 502]
      meaning: The ODB, Redis or another node is unavailable, this node is too busy, or a sent file could not be stored (502). If `detail` says that a change may have taken effect, check before you retry.
    - code: unsupported_type
      status: [415]
      meaning: The request has the wrong content type. Most routes require `application/json`.

- title: Details of problems
  intro: The admin API attaches these codes to an entry of a list, so that clients need not parse its text.
  codes:
    - code: certificate
      meaning: 'In the problems of a node: a certificate has expired.'
    - code: connection_missing
      meaning: 'In the problems of a node: code uses a connection that does not exist or has a different type.'
    - code: address_in_use
      meaning: 'In the `errors` of an invalid definition: another channel listens on that address. Choose another port, or disable one of the two.'
    - code: ambiguous_weekdays
      meaning: 'In the `errors` of an invalid definition: Quartz would read the weekday numbers of the cron expression as other days. Write day names.'
    - code: buffer_choice
      meaning: 'In the `errors` of an invalid definition: in a cluster, an MQTT channel must set `nodes` or `readings.buffer`.'
    - code: shared_line
      meaning: 'In the `errors` of an invalid definition: in a cluster, a Modbus RTU connection must set `modbus.serial.node`.'
    - code: secret_in_variable
      meaning: 'In the `errors` of an invalid definition: the prefix `secret:` does not encrypt a variable. Use a [secret](../tasks/secrets.md).'
    - code: unenforced_claim
      meaning: 'In the `errors` of an invalid definition: `params` requests `acr_values` or `max_age`, but nothing enforces it. Set `required_claims.acr` or `max_age`.'
    - code: inapplicable
      meaning: 'In the `errors` of an invalid definition: the field does not apply, given the other fields. Remove it.'
    - code: key_mismatch
      meaning: 'In the `errors` of an invalid definition: the certificate does not match the private key. Set both together.'
    - code: secret_missing
      meaning: 'In the `errors` of an invalid definition: the field has the placeholder `sealed:existing`, but the cluster has no secret there. Set the secret first.'
    - code: undefined_variable
      meaning: 'In the `errors` of an invalid definition: the field is bound to a [variable](../tasks/variables.md) that does not exist. Create the variable first.'

    - code: odb
      meaning: A node has rejoined a [rescued cluster](../tasks/recovery.md) with messages or changes that need a review.
    - code: invalid_record
      status: [422]
      meaning: An integration has rejected its input as a whole.
    - code: removal_failed
      status: [409]
      meaning: A foreign key or trigger protects a row that a [mirror](../tasks/mirror.md) would remove, so no row was removed.
    - code: held_back
      status: [422]
      meaning: A retry or resend has held back [outdated records](guarantees/records.md#outdated-records), or a request whose [identical copy](guarantees/records.md#retries-by-the-sender) has or may have been delivered. Discard the message, or resend it with `--overwrite-newer`.
    - code: restored
      status: [400]
      meaning: A restore has lost the progress of a file that was being processed, or that failed longer ago than the message log's retention. [Check its targets](restore.md#restored-messages), then discard it, or resend it with `--overwrite-newer`.
    - code: replica_merged
      meaning: The [cause](causes.md) of the finding that a returning node's replica was merged.
    - code: runs_parked
      meaning: The [cause](causes.md) of the finding about parked workflow runs.
- title: Merge plans
  intro: The plan of a [merge or revert](../tasks/projects.md) lists these codes in `risks` and `errors`. An error prevents applying it.
  codes:
    - code: backlog
      meaning: 'Risk: a channel stops consuming its stored messages.'
    - code: duplicate_id
      meaning: 'Error: two definitions have the same ID in `.signalbox-source`.'
    - code: key_mismatch
      meaning: 'Error: a certificate does not match the private key on the cluster.'
    - code: name_in_use
      meaning: 'Error: another definition or package retains the name.'
    - code: possible_duplicate
      meaning: 'Risk: a new or changed channel or job may repeat the work of an existing one.'
    - code: secret_restored
      meaning: 'Risk: a revert restores an earlier secret.'
    - code: security_removed
      meaning: 'Risk: a channel loses its security, or is created without that of the source.'
    - code: reads_from_start
      meaning: 'Risk: a new channel has no position, so it processes existing files, mail, rows or records.'
    - code: stops_running
      meaning: 'Risk: an enabled channel or job is disabled.'
    - code: site_copied
      meaning: 'Risk: a site field without a value on the cluster gets that of the source.'
    - code: site_retained
      meaning: 'Risk: the source changed a site field, which is not copied.'
    - code: subscription
      meaning: 'Risk: a subscription of a pub/sub client ends.'
    - code: unknown_item
      meaning: 'Error: an answer or selection names something that is not part of the merge.'

- title: Web console and desktop app
  intro: The web console and the [desktop app](../tasks/desktop.md) add these codes and statuses to those of the admin API.
  codes:
    - code: confirmation_required
      status: [428]
      meaning: The cluster is marked as protected. Confirm the destructive action by entering the cluster's name.
    - code: forbidden
      status: [421]
      meaning: The request's `Host` header does not match the address of the locally running console.
    - code: internal
      status: [502]
      meaning: The cluster could not complete a download, or its release is too old to sign in to.
    - code: not_found
      status: [410]
      meaning: A local file that was selected can no longer be read.
    - code: not_here
      status: [403]
      meaning: The route is not proxied to the admin API, because signing in, signing out and claiming a cluster have their own routes.
    - code: read_only
      status: [403]
      meaning: The saved connection to the cluster is read-only.
    - code: signed_out
      status: [401]
      meaning: You are not signed in to the cluster.
    - code: unsupported_release
      status: [403]
      meaning: The cluster's release is [too old for the app](desktop.md#supported-releases), or the chosen binary skips a release. Upgrade the cluster to the release that the app names.
    - code: unavailable
      status: [409]
      meaning: A file dialog is already open, or a local file cannot be saved.
    - code: unreachable
      status: [502]
      meaning: None of the cluster's addresses responded.
    - code: vault
      status: [503]
      meaning: The credential store is unavailable.
    - code: vault_locked
      status: [423]
      meaning: The credential store is locked. Enter its passphrase.
    - code: wrong_authority
      status: [502]
      meaning: The server's certificate was not issued by the CA saved for this cluster, so the request was not sent.

- title: Traces and metrics
  intro: These codes are never returned to a client.
  codes:
    - code: channel_stopped
      status: [503]
      meaning: A TCP or device channel [stopped](connections/tcp.md#senders-that-expect-no-reply) before it could process a message that the sender will not repeat. Resend it.
    - code: record_rejected
      status: [422]
      meaning: An integration [rejected this record](guarantees/records.md#rejected-records) and processed the others. Correct, resend or discard it.
    - code: receiver_rejected
      status: [422]
      meaning: The receiver rejected a message from the [queue of an integration's target](builder/queues.md). Correct, resend or discard it. If `continue` is true in the details, it does not count toward `pause_after`.
    - code: position_changed
      status: [409]
      meaning: The field or type of an integration's [position](builder/source-position.md#show-or-set-the-position) has changed. Set or confirm the position.
    - code: too_many_rejected
      status: [422]
      meaning: An integration stopped after more than 10,000 rejected records. Correct the cause, then resend the message and its rejected records.
    - code: delivery_limit
      status: [503]
      meaning: The message became a dead letter because its queue was about to drop it at the [delivery limit](connections/amqp.md#delivery). Resend it.
    - code: not_taken
      status: [503]
      meaning: 'In a trace: a node did not accept a request that was forwarded to it.'
    - code: service_error
      meaning: 'In `signalbox_refused_total`: a channel returned an error whose code is not counted separately, such as a service''s own code.'
- title: Rescue risks
  intro: The preview of a [rescue](../tasks/recovery.md) lists these codes in `risks`.
  codes:
    - code: changes
      meaning: Configuration changes that only the lost hosts stored are discarded.
    - code: messages
      meaning: Recent messages can be lost, and recent job runs repeated. Backlogs and sources wait for a decision.
    - code: revocations
      meaning: Recently ended access can work again.
    - code: state
      meaning: Message logs and shared state of the lost hosts are unavailable.
    - code: return
      meaning: A lost host that returns alone discards its changes and rejoins.
    - code: outvoted
      meaning: The replica differed from the majority in the last comparison.
    - code: split
      meaning: Lost hosts that return together can form a second cluster.
    - code: workflows
      meaning: Unfinished workflow runs are paused.
- title: Workflows
  intro: Services get the first six codes when they start, signal or read a [workflow](workflows.md). The others appear in runs and in the message log.
  codes:
    - code: workflow.unavailable
      status: [503]
      meaning: The ODB is unavailable or nearly full, or too many runs wait for a node. Repeat the call with the same ID.
    - code: workflow.not_found
      status: [503]
      meaning: The run has not started yet, or retention has deleted it.
    - code: workflow.finished
      status: [409]
      meaning: The run has finished or is being undone, so it accepts no signal.
    - code: workflow.conflict
      status: [409]
      meaning: The signal responds to a question that already has a response or has timed out, or the run no longer has the given version.
    - code: workflow.approval_required
      status: [403]
      meaning: The signal originates from an MCP channel, and the run waits for a person.
    - code: workflow.id_taken
      status: [409]
      meaning: A tool of an MCP channel started a run whose ID belongs to the run of another caller.
    - code: workflow.canceled
      meaning: An operator canceled the run or its parent.
    - code: workflow.closed
      meaning: An operator closed the run without its undo.
    - code: workflow.failed
      status: [409]
      meaning: The function called `w.fail`. In the message log, the run has failed or was canceled.
    - code: workflow.interrupted
      meaning: The step's node failed before it stored the outcome.
    - code: workflow.parked
      status: [424]
      meaning: The run waits for an operator.
    - code: workflow.restored
      meaning: The step may have happened after the backup was created.
    - code: workflow.skipped
      meaning: The run was canceled before the step had an effect.
    - code: workflow.step_failed
      status: [422]
      meaning: An operator rejected the step with `workflow settle --fail`.
    - code: workflow.unsettled
      meaning: The run was closed although the step may have happened.
- title: Samples of integrations
  intro: The [builder](../tasks/builder.md) reports these codes when it analyzes a sample.
  codes:
    - code: ambiguous_column
      meaning: The columns have different notations, and this one does not show its own. Set its `read` in `source.fields`.
    - code: ambiguous_date
      meaning: The dates do not show whether the day or the month is first. Set `source.date_format`.
    - code: ambiguous_decimal
      meaning: The numbers do not show the decimal mark. Set `source.decimal`.
    - code: column_notation
      meaning: A warning that a column is read with another notation than the others. Check that its values are no typing errors.
    - code: fields_truncated
      meaning: The sample has more fields than can be listed.
    - code: fixed_columns
      meaning: The sample has fixed-width lines. Set `source.columns`.
    - code: implied_places
      meaning: The sample does not show how many digits of a column are decimal places. Set `decimals` of the column.
    - code: required
      meaning: A preview reports that a setting is still to be chosen, such as the fields of a group.
