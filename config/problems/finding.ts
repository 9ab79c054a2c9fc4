import type { JsonObject } from "../../base/json";
import { offeredExemption } from "./exemption";
import type { FindingName } from "./findingNames";

/** An exemption can allow it, because its fix can need the cluster, a restart or a replacement. */
interface ExemptibleFinding {
  readonly name: FindingName;
  /** The `resource` of its exemption. It has no index of a list, which an edit would shift. */
  readonly subject: string;
  /** The last day of an exemption that no longer allows it. */
  readonly expired?: string;
}

/** The value cannot change after its creation, so only the creation is refused. */
interface CreationFinding {
  readonly name: string;
  /** Whether a resource of the state already has the value. */
  readonly isCreated: (resource: JsonObject) => boolean;
}

/** An edit solves it, and changes nothing that runs. */
interface EditFinding {
  readonly name: string;
  readonly subject?: undefined;
}

/** Marks a problem that stops a deployment, and never a repair. The program must still be able to plan the setting. */
export type Finding = ExemptibleFinding | CreationFinding | EditFinding;

export const isExemptible = (finding: Finding): finding is ExemptibleFinding =>
  "subject" in finding && finding.subject !== undefined;

/** A finding of an application, or of a part of it such as a path. */
export const appFinding = (name: FindingName, app: string, part?: string): Finding => ({
  name,
  subject: part === undefined ? `application '${app}'` : `application '${app}', ${part}`,
});

/** A finding whose subject is the path of its setting. */
export const pathFinding = (name: FindingName, path: string): Finding => ({
  name,
  subject: path.replaceAll(/\[\d+\]/g, ""),
});

/** The name of a finding, and the exemption that allows it. */
export function findingLines(finding: Finding): readonly string[] {
  const named = `finding: ${finding.name}`;
  if (!isExemptible(finding)) return [named];
  const fields = Object.entries(offeredExemption(finding.name, finding.subject)).map(
    ([key, value]) => `${key}: ${JSON.stringify(value)}`,
  );
  const expired = finding.expired ? `, whose exemption expired after ${finding.expired}` : "";
  return [
    `${named}${expired}. To deploy it anyway, add this to hybrid:policy.exemptions:`,
    `  - { ${fields.join(", ")} }`,
  ];
}
