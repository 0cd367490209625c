import { decimal, service, t } from "@signalbox/sdk";

/** The share of the price that is refunded, by reason. */
const policies: Record<string, { share: string }> = {
  damaged: { share: "1.00" },
  wrong_item: { share: "1.00" },
  unwanted: { share: "0.90" },
};

/**
 * This service has a deliberate bug: its schema accepts the reason "late", which has no policy.
 * To fix it, add `late: { share: "1.00" },` above, deploy, and resend the failed messages.
 */
export const create = service({
  name: "demo.returns.create",
  doc: "Records the refund for a returned order.",
  input: t.object({
    order: t.string({ minLength: 1, maxLength: 50 }),
    reason: t.enum("damaged", "wrong_item", "unwanted", "late"),
    amount: t.decimal(),
  }),
  output: t.object({ order: t.string(), refund: t.decimal() }),

  handle(ctx, { order, reason, amount }) {
    const share = policies[reason]!.share;
    const refund = decimal.round(decimal.mul(amount, share), 2);
    ctx.kv.set(`demo:refund:${order}`, refund, { expires: "24h" });
    return { order, refund };
  },
});
