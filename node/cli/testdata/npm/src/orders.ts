import { service } from "@signalbox/sdk";
import { addBusinessDays, format, parseISO } from "date-fns";
import { de } from "date-fns/locale/de";
import { XMLBuilder, XMLParser } from "fast-xml-parser";
import _ from "lodash";
import { z } from "zod";

const link = z.url();

export const validate = service({
  name: "npm.validate",
  handle: (_ctx, input: string) => ({
    email: z.string().email().safeParse(input).success,
    url: link.safeParse(input).success,
    base64: z.base64().describe("registered inside a call").safeParse(input).success,
  }),
});

export const summarize = service({
  name: "npm.summarize",
  handle(_ctx, xml: string) {
    const schema = z.object({ date: z.iso.date(), line: z.array(z.object({ sku: z.string(), count: z.coerce.number().int().positive() })) });
    const parsed = schema.safeParse(new XMLParser({ ignoreAttributes: false, attributeNamePrefix: "" }).parse(xml).order);
    if (!parsed.success) return parsed.error.issues.map((issue) => `${issue.path.join(".")}: ${issue.message}`);
    const totals = _.mapValues(_.groupBy(_.cloneDeep(parsed.data.line), "sku"), (lines) => _.sumBy(lines, "count"));
    const due = format(addBusinessDays(parseISO(parsed.data.date), 2), "EEEE, d. MMMM", { locale: de });
    return new XMLBuilder().build({ summary: { due, ...totals, note: _.template("${n} lines")({ n: parsed.data.line.length }) } });
  },
});
