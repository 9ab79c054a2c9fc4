import { nameList } from "../../engine/nameList";
import { releaseRule } from "../../engine/releaseRule";
import { serverConfiguration, storagesIn, vaultRelease } from "../../read/vaultCharts";

/** With two storages, Vault may start with the one that has no backup. */
export const vaultKeepsOneStorage = releaseRule(
  {
    name: "vault-keeps-one-storage",
    description: "Vault stores its data in Raft or in PostgreSQL, but not in both.",
    severity: "critical",
    noAdmissionPolicy: "The API server gets Helm values only compressed in a Secret.",
    remediationSteps:
      "leave one `storage` stanza, `raft` or `postgresql`, in the server's configuration, and set `server.ha.raft.enabled` to match.",
    thresholds: {
      storages: nameList("Storages that survive the loss of a node.", "raft", "postgresql"),
    },
  },
  (resource, { storages }, report) => {
    const release = vaultRelease(resource);
    if (release === undefined) return;
    const { subject } = release;
    const isRaft =
      release.value("server.ha.enabled") === true &&
      release.value("server.ha.raft.enabled") === true;
    const found = storagesIn(serverConfiguration(release));
    const [only] = found;
    if (found.length !== 1 || only === undefined || !storages.includes(only)) {
      const actual = `stores in ${found.length === 0 ? "nothing it names" : found.join(" and ")}`;
      report({ subject, actual, expected: `one of ${storages.join(", ")}` });
    } else if ((only === "raft") !== isRaft) {
      const actual = `stores in ${only} with Raft ${isRaft ? "enabled" : "disabled"}`;
      report({ subject, actual, expected: "Raft enabled for its own storage only" });
    }
  },
);
