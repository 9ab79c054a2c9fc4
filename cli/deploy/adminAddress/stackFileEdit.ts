import { isScalar, isSeq } from "yaml";
import { parseStackFile } from "../../../platform/stackFile/stackText";
import { features } from "../../../platform/features";

/**
 * The text of a stack file with another entry in `adminCidrs`. Everything else stays as it is written.
 *
 * @param replaced an entry with one address; without it, the new one is added
 * @returns undefined if the list has a form that this function cannot edit
 */
export function withAdminCidr(text: string, cidr: string, replaced?: string): string | undefined {
  const file = parseStackFile(text, features);
  const list = file.yaml.nodeAt(file.documentPath(["network", "adminCidrs"]));
  const items = isSeq(list) ? list.items : [list];
  const isReplaced = (item: unknown): boolean =>
    isScalar(item) && [item.value, `${String(item.value)}/32`].includes(replaced);
  const item = replaced === undefined ? items.at(-1) : items.find(isReplaced);
  // Other settings may use an anchor.
  if (!isScalar(item) || !item.range || item.anchor || (isSeq(list) && list.anchor)) {
    return undefined;
  }
  const [start, end] = item.range;
  const spliced = (from: number, to: number, part: string): string =>
    file.text.slice(0, from) + part + file.text.slice(to);
  if (replaced !== undefined) return spliced(start, end, cidr);
  if (!isSeq(list)) return spliced(start, end, `[${file.text.slice(start, end)}, ${cidr}]`);
  if (list.flow === true) return spliced(end, end, `, ${cidr}`);
  const prefix = file.text.slice(file.text.lastIndexOf("\n", start) + 1, start);
  if (!/^ *- +$/.test(prefix)) return undefined;
  const lineEnd = end + file.text.slice(end).search(/\r?\n|$/);
  return spliced(lineEnd, lineEnd, `${text.includes("\r\n") ? "\r\n" : "\n"}${prefix}${cidr}`);
}
