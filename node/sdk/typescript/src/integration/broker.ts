import type { Ctx } from "@signalbox/sdk";
import { Invalid } from "./errors";
import { withIntent } from "./intent";
import { checkNoBlob, describeValues, rejecting, unsendable } from "./refusal";
import type { Data, Writer } from "./types";

/** The settings of a publish target. */
export interface BrokerOptions {
  broker: "topic" | "amqp" | "kafka" | "mqtt";
  connection?: string;
  exchange?: string;
}

/** An empty Kafka topic selects that of the connection. */
const topicNames = { topic: /./, amqp: /^.{0,255}$/, kafka: /^[\w.-]{0,249}$/, mqtt: /^[^+#\p{Cc}]+$/u };

function publish(ctx: Ctx, { broker, connection = "", exchange }: BrokerOptions, { topic, key, json }: Data, id: string): unknown {
  const ordered = (key ?? "") === "" ? {} : { key: String(key) };
  switch (broker) {
    case "topic": return ctx.publish(topic, json, { id, ...ordered });
    case "kafka": return ctx.conn.kafka(connection).publish({ topic, json, headers: { "idempotency-key": id }, ...ordered });
    case "mqtt": return ctx.conn.mqtt(connection).publish({ topic, json });
    default: return ctx.conn.amqp(connection).publish({ routingKey: topic, json, id, mandatory: true, ...(exchange !== undefined && { exchange }) });
  }
}

/** Publishes each result, `{ topic, key, json }`. Except in MQTT, the idempotency key identifies the message. */
export const toBroker = (options: BrokerOptions): Writer => withIntent({
  kind: "request",
  check(result) {
    if (!topicNames[options.broker].test(result.topic)) throw new Invalid(`${describeValues(result, ["topic"])} is not a valid name for this broker`);
    checkNoBlob(result.json);
  },
  start: ({ ctx }) => (result: Data, key: string) => {
    rejecting(unsendable, () => publish(ctx, options, result, key));
  },
}, { kind: "publish", settings: { broker: options.broker, connection: options.connection, exchange: options.exchange } });
