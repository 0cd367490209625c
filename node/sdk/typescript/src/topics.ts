import type { Span } from "./state";

/** The optional settings of `ctx.publish`. */
export interface PublishOptions {
  /** Becomes `ctx.message.id`. A message is ignored if the topic accepted the same id within its deduplication window. At most 200 bytes. */
  id?: string;
  /** Each subscription processes messages with the same key one at a time, in the order of their publication. At most 200 bytes. */
  key?: string;
  /** Postpones the delivery. The message takes its place in the order when it is due. */
  delay?: Span;
}

/** The result of `ctx.publish`. */
export interface Published {
  readonly id: string;
  /** The id was already accepted, so nothing was stored. */
  readonly duplicate: boolean;
}

/** How a message of a topic was published. */
export interface TopicInfo {
  readonly name: string;
  /** Empty if the message has no key. */
  readonly key: string;
  /** RFC 3339 in UTC. */
  readonly published: string;
}
