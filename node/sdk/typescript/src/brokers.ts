/** A message from an AMQP channel. The fields have the protocol's names. */
export interface AmqpInfo {
  readonly queue: string;
  readonly exchange: string;
  readonly routing_key: string;
  /** Timestamps, decimals, very large integers and bytes are strings; bytes that are not UTF-8 are base64. */
  readonly headers: { readonly [name: string]: unknown };
  /** Whether the broker has delivered the message before. */
  readonly redelivered: boolean;
  readonly priority: number;
  readonly message_id?: string;
  readonly correlation_id?: string;
  readonly reply_to?: string;
  readonly content_type?: string;
  readonly type?: string;
  readonly app_id?: string;
  readonly user_id?: string;
  readonly timestamp?: string;
}

/** A record from a Kafka channel. */
export interface KafkaInfo {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  readonly key?: string;
  /** Set instead of `key` if the key is not UTF-8. */
  readonly key_base64?: string;
  /** A value that is not UTF-8 is base64. Of repeated headers, the last one counts. */
  readonly headers: { readonly [name: string]: string };
  readonly timestamp: string;
  /** Whether the record has no value. */
  readonly tombstone: boolean;
  /** From the schema registry prefix of a JSON value. */
  readonly schema_id?: number;
}
