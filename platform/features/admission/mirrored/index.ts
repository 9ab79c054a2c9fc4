import { topologyOf } from "../../../../config/model/nodes/topology";
import type { CoreSettings } from "../../../../config/sections/settings";
import type { Rule } from "../rule";
import { credentials } from "./credentials";
import { galeraRules } from "./galera";
import { homeAccessRules } from "./homeAccess";
import { networkRules } from "./network";
import { podRules } from "./pods";
import { storageRules } from "./storage";

function isMandatory({ name }: Rule, { policy }: CoreSettings): boolean {
  const setting = policy?.rules[name];
  const level = typeof setting === "object" ? setting["enforcementLevel"] : setting;
  return (level ?? "mandatory") === "mandatory";
}

/** The mandatory rules of the pack that one object can decide. `tests/cases/` holds both to the same verdicts. */
export const mirroredRules = (core: CoreSettings): readonly Rule[] =>
  [
    ...podRules,
    credentials,
    ...storageRules(core),
    ...galeraRules(topologyOf(core).quorum.length === 1 ? 1 : 3),
    ...networkRules(core),
    ...homeAccessRules(core),
  ].filter((rule) => isMandatory(rule, core));
