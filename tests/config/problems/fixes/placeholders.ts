/** What an owner writes for a description. The first match counts. */
const answers: readonly (readonly [description: RegExp, yaml: string])[] = [
  [/age public key|recipients at least/, `age1${"q".repeat(58)}`],
  [/\{generate:/, "{generate: 32}"],
  [/a document with/, "{machine: {}}"],
  [/certificates a map/, "{email: ops@example.org}"],
  [/a map of name/, "{name: other}"],
  [/a map|nested maps/, "{}"],
  [/adminCidrs a list/, "[203.0.113.7/32]"],
  [/a list/, "[192.0.2.1]"],
  [/such as '?([^']+)/, '"$1"'],
  [/one of (\w+)/, "$1"],
  [/at (?:least|most) (\d+)$/, "$1"],
  [/number|less than|VM id|primary IP/, "4000"],
  [/true or false/, "false"],
  [/address in (\d+\.\d+)/, "$1.9.9"],
  [/IPv6 prefix/, '"2001:db8:7::"'],
  [/public IPv4|hcloud|its address/, "203.0.113.9"],
  [/e-mail/, "ops@example.org"],
  [/address|nameservers/, "10.2.9.9"],
  [/home network/, "10.2.0.0/16"],
  [/network/, "172.20.0.0/16"],
  [/Talos ISO/, "talos-amd64"],
  [/URL|registryMirrors/, "https://host.example.net/"],
  [/10de:/, '"10de:2b85"'],
  [/none/, "none"],
  [/zone|host name/, "example.com."],
  [/nodes at least/, "{name: other}"],
  [/name|letters|characters|a string|a text/, "other"],
];

/** A value, as YAML, that matches the description in a fix. */
export function answerTo(description: string): string {
  for (const [pattern, yaml] of answers) {
    const [match] = pattern.exec(description) ?? [];
    if (match !== undefined) return match.replace(pattern, yaml);
  }
  throw new Error(`no value for "${description}". Fix: add one to ${__filename}`);
}

/** Replaces each `<description>` in a fix by a value. */
export const filledIn = (fix: string): string =>
  fix.replaceAll(/<([^<>]+)>/g, (_, description: string) =>
    answerTo(description).replaceAll('"', ""),
  );
