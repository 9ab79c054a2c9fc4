import { type LineServer, serveLines } from "../../../base/lineServer";
import { messageOf } from "../../../base/messageOf";
import { once } from "../../base/once";
import type { StackContext } from "../../stack/context";

/* The policy pack starts Helm and kubectl only for a program with a chart or a Kustomize directory. */

const renderers = ["helm", "kubectl"] as const;

/**
 * Installs each program that the pack misses during a preview, while the pack waits. After a failure, the pack
 * reports what it could not render. The pack gets the address in `installerVariable`.
 */
export function serveRenderers({
  prepare,
  terminal,
  interruption,
}: Pick<StackContext, "prepare" | "terminal" | "interruption">): Promise<LineServer> {
  const install = once(async (name: (typeof renderers)[number]) => {
    try {
      await prepare({ tools: [name] });
    } catch (error) {
      if (!interruption.aborted) terminal.warn(`warning: ${messageOf(error)}`);
    }
  });
  return serveLines(async (program) => {
    for (const name of renderers) if (name === program) await install(name);
    return "";
  });
}
