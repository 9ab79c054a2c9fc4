import type { DrillContext } from "../../harness/drill";
import type { ApiClient } from "../../../../lab/kubernetes/apiClient";
import type { ObjectReference } from "../../../../lab/kubernetes/apiObject";
import { filesIn } from "./manual";
import { fetchNow, kustomization, stateOf } from "../../grounds/realNode/gitops/flux";
import type { Files, GitServer } from "../../grounds/realNode/gitops/gitServer";

/** The actions of a user: push to the repository, and watch Flux. */
export class Session {
  public constructor(
    public readonly context: DrillContext,
    public readonly client: ApiClient,
    public readonly server: GitServer,
  ) {}

  /**
   * Commits the example repository with additional files.
   *
   * @returns the revision
   */
  public async push(more: Files = {}): Promise<string> {
    const revision = await this.server.commit({ ...filesIn("Example repository"), ...more });
    await fetchNow(this.client);
    return revision;
  }

  /** Waits until a Flux object is not ready, with a message that contains each text. */
  public fails(
    what: string,
    reference: ObjectReference,
    texts: readonly string[],
    revision?: string,
  ): Promise<void> {
    return this.context.eventually(what, texts, async () => {
      const state = await stateOf(this.client, reference, revision);
      return state.startsWith("False: ") && texts.every((text) => state.includes(text))
        ? texts
        : state;
    });
  }

  /** Waits until a Kustomization has applied a revision. */
  public applies(name: string, revision: string): Promise<void> {
    const expected = `True: Applied revision: ${revision}`;
    return this.context.eventually(`${name} has applied the commit`, expected, () =>
      stateOf(this.client, kustomization(name)),
    );
  }
}
