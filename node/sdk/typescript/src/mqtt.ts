/** A message that an MQTT channel received. */
export interface MqttInfo {
  readonly topic: string;
  readonly qos: number;
  /** Whether it was published before the subscription began. */
  readonly retained: boolean;
  /** Whether the broker may have sent it before. */
  readonly duplicate: boolean;
  /** The user properties of MQTT 5. For a repeated name, the last value. */
  readonly headers: { readonly [name: string]: string };
  readonly content_type?: string;
  readonly response_topic?: string;
  /** In base64. */
  readonly correlation_data?: string;
}
