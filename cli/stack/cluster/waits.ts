import { NotYet } from "../../base/wait";
import type { StackContext } from "../context";

/** Waits five minutes for a change in the cluster. @param what follows "waiting for" */
export const waitUntil = (
  { wait }: Pick<StackContext, "wait">,
  isDone: () => Promise<boolean>,
  what: string,
  fix: string,
): Promise<unknown> =>
  wait.until(async () => (await isDone()) || new NotYet(), { what, fix, seconds: 300 });

/** @param reason why the wait can last */
export async function waitUntilGone(
  { cluster, wait }: Pick<StackContext, "cluster" | "wait">,
  path: string,
  reason: string,
): Promise<void> {
  await wait.until(async () => (await cluster.find(path)) && new NotYet(reason), {
    what: `the deletion of ${path.split("/").slice(-2).join("/")}`,
    seconds: 300,
  });
}

/** Deletes an object, if it exists, and waits until it is gone. */
export async function removeAndWait(
  context: Pick<StackContext, "cluster" | "wait">,
  path: string,
  reason: string,
): Promise<void> {
  await context.cluster.remove(path);
  await waitUntilGone(context, path, reason);
}
