import * as pulumi from "@pulumi/pulumi";
import { messageOf } from "../../../base/messageOf";
import { engineAdvisory, oldestSafeEngine } from "../../../base/pulumi/engineVersion";

/** The engine does not tell its version, but it compares it with a range. */
export function warnOfOldEngine(): void {
  pulumi.requirePulumiVersion(`>=${oldestSafeEngine}`).catch(async (error: unknown) => {
    if (!messageOf(error).includes("does not satisfy")) return;
    await pulumi.log.warn(`${engineAdvisory.seen}. Fix: ${engineAdvisory.fix}`);
  });
}
