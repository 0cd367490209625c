// The totals of the groups in one batch. The node computes each total for all of them in one operation.
import { evaluate } from "./formula";
import type { Records } from "./node";
import type { Data, Total } from "./types";

/** The values of one total that are not empty, and for each group the index after its last one. */
export interface Column {
  name: string;
  op: Total["op"];
  type: Total["type"];
  read: NonNullable<Total["value"]>;
  /** What the node has already read, by the index of the member. */
  evaluated: (string | undefined)[];
  values: string[];
  ends: number[];
}

const everyRecord = (): string => "";

export class Totals {
  readonly columns: Column[];
  /** The records of the groups. */
  private readonly groups: Data[] = [];

  /** `continued` is the record of the first group, if that has started in an earlier batch. */
  constructor(totals: { [field: string]: Total }, members: Data[], continued: Data) {
    this.columns = Object.entries(totals).map(([name, { op, type, value }]) => {
      const earlier = op === "count" ? undefined : continued?.[name];
      const read = value ?? everyRecord;
      return { name, op, type, read, evaluated: evaluate(read, members) ?? [], values: earlier === undefined ? [] : [earlier], ends: [] };
    });
  }

  /** Adds the fields to the record of a new group. */
  initialize(record: Data): void {
    const { columns } = this;
    for (let i = 0; i < columns.length; i++) record[columns[i]!.name] = columns[i]!.op === "count" ? 0 : undefined;
  }

  /** Assigns the values since the last call to a group. */
  endGroup(record: Data): void {
    const { columns } = this;
    this.groups.push(record);
    for (let i = 0; i < columns.length; i++) columns[i]!.ends.push(columns[i]!.values.length);
  }

  /** Sets the totals in the records of the groups. */
  compute(node: Records): void {
    const { groups } = this;
    for (const { name, op, type, values, ends } of this.columns) {
      if (op === "count") {
        for (let i = 0; i < groups.length; i++) groups[i][name] += ends[i]! - (i === 0 ? 0 : ends[i - 1]!);
        continue;
      }
      const results = node.fold(op, values, ends, type);
      for (let i = 0; i < groups.length; i++) groups[i][name] = op === "sum" ? results[i] : values[results[i] as number];
    }
  }
}
