export const tokenRunbook = "docs/runbooks/nodes.md#the-token-is-rejected";

/** How each vendor's provider reports a rejected token. */
const rejections = { hcloudToken: /\(unauthorized/, proxmoxApiToken: /\(401\)|HTTP 401/ };

/**
 * The program calls both vendors, whichever has the node. A warning does not fail the preview.
 *
 * @param output of a failed preview
 */
export function rejectedTokens(output: string): readonly string[] {
  const errors = output.replaceAll(/^.*\bwarning: .*$/gm, "");
  return Object.entries(rejections)
    .filter(([, pattern]) => pattern.test(errors))
    .map(
      ([key]) => `hybrid:${key}: the token in the state is rejected. Fix: follow ${tokenRunbook}`,
    );
}
