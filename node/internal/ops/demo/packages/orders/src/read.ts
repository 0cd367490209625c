import { ServiceError, t } from "@signalbox/sdk";
import { fromJSON } from "./json";
import { check, type Order } from "./order";
import { Place } from "./place";
import { fromUBL, namespace } from "./ubl";

/** Accepts any body, because readOrder validates both formats. The console's curl command sends the example. */
export const OrderBody = t.schema<unknown>({
  description: "A UBL 2.1 Order or its JSON equivalent",
  examples: [{
    number: "SAMPLE-2", date: "2025-11-20", currency: "USD", buyer: "Example Ltd",
    ship_to: { name: "Example Ltd", street: "1 Main Street", city: "Dublin", postcode: "D01", country: "IE" },
    lines: [{ sku: "LAMP-20W", name: "LED lamp 20 W", quantity: 12, price: "14.50" }],
  }],
});

/** Reads an order from a body in XML or JSON; a bad one is refused with every fault. */
export function readOrder(body: unknown, contentType = ""): Order {
  const doc = new Place(body);
  const ubl = doc.at("ubl:Order");
  if (ubl.value !== undefined) return check(fromUBL(ubl));
  if (/\bxml\b/.test(contentType)) {
    throw new ServiceError("invalid_input", "the document is not an order", 400,
      [{ pointer: "", message: `expected the root element Order in the namespace ${namespace}` }]);
  }
  return check(fromJSON(doc));
}
