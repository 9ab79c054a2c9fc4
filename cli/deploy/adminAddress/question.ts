import type { Terminal } from "../../base/terminal/terminal";

/** Without `replaced`, the new address is added. */
export interface AddressChoice {
  readonly replaced?: string;
}

/**
 * Asks which entry the new address replaces. A network is never replaced, because others may be in it.
 *
 * @returns undefined if the owner declines
 */
export async function askForChoice(
  terminal: Terminal,
  adminCidrs: readonly string[],
  cidr: string,
): Promise<AddressChoice | undefined> {
  const single = adminCidrs.filter(
    (adminCidr) => adminCidr.endsWith("/32") && !adminCidr.includes(":"),
  );
  const where = "in the stack file and in the firewall";
  if (single.length > 1) {
    const numbers = single.map((_, index) => `${index + 1}`);
    const question = [
      ...single.map((adminCidr, index) => `  ${index + 1}  ${adminCidr}`),
      `Which address does ${cidr} replace ${where}? [${numbers.join("/")}/add/no]`,
    ].join("\n");
    const answer = (await terminal.ask(question)).toLowerCase();
    const replaced = single[numbers.indexOf(answer)];
    if (replaced !== undefined) return { replaced };
    return answer === "add" ? {} : undefined;
  }
  const [replaced] = single;
  const question =
    replaced === undefined
      ? `Add ${cidr} ${where}? [yes/no]`
      : `Replace ${replaced} by ${cidr} ${where}? 'add' keeps both. [yes/add/no]`;
  const answer = await terminal.ask(question);
  if (/^add$/i.test(answer)) return {};
  return /^y(es)?$/i.test(answer) ? { ...(replaced && { replaced }) } : undefined;
}
