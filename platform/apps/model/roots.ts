import { rootVariables } from "../../readyMade/roots";
import type { AppSettings } from "../section";
import { canonicalRoots } from "../../../config/model/network/trustedRoots";
import { entryOf } from "./readyMadeSettings";
import type { App, FeatureExtension } from "./app";

/** The private roots of a ready-made application: those of the cluster's authority, and of the servers of features. */
export function rootsOf(
  own: AppSettings,
  ofCluster: string | undefined,
  extensions: readonly FeatureExtension[],
): Pick<App, "roots"> {
  const entry = entryOf(own);
  if (entry === undefined) return {};
  const all = [canonicalRoots(ofCluster), ...extensions.map(({ extension }) => extension.roots)];
  const pem = [...new Set(all)].join("");
  if (pem === "") return {};
  return { roots: { pem, variables: { ...rootVariables, ...entry.rootVariables } } };
}
