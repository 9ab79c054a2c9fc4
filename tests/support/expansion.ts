/** What the kubelet makes of a value in `env`, `command` or `args`. */
export function expandVariables(text: string, variables: ReadonlyMap<string, string>): string {
  let result = "";
  for (let at = 0; at < text.length; at += 1) {
    const end = text.startsWith("$(", at) ? text.indexOf(")", at) : -1;
    if (end >= 0) {
      result += variables.get(text.slice(at + 2, end)) ?? text.slice(at, end + 1);
      at = end;
    } else {
      result += text.charAt(at);
      if (text.startsWith("$$", at)) at += 1;
    }
  }
  return result;
}
