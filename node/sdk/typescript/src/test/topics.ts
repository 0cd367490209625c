import type { Published, PublishOptions } from "../topics";

/** A message that a handler published. */
export interface Publication extends PublishOptions {
  readonly topic: string;
  readonly body: any;
}

/** Fakes `ctx.publish`: it records messages and, like a node, ignores an id that the topic has already accepted. */
export const publishFake = (published: Publication[]) => (message: Publication): Published => {
  const { id, topic } = message;
  if (id && published.some((p) => p.topic === topic && p.id === id)) return { id, duplicate: true };
  published.push(message);
  return { id: id || `message-${published.length}`, duplicate: false };
};
