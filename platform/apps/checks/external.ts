import { isExternal, keysOfPods } from "../model/external";
import { isFromVault } from "../model/secrets";
import { referencesIn } from "../model/variables";
import { formatValue, type Problem } from "../../../config/problems/problem";
import { appProblem, appsOf } from "./appEntries";
import type { AppEntry } from "../model/validEntries";
import type { Check } from "../../../config/checks/common/check";

const unusedKeys = ({ path, app }: AppEntry): readonly Problem[] =>
  keysOfPods(app).map((key) =>
    appProblem(
      path,
      key,
      `expected no '${key}', got it beside 'workloads: external'; only pods of the program have it`,
      key === "stopped"
        ? "set the replicas to 0 in its manifests or its chart's values, and remove 'stopped'"
        : `remove '${key}' or 'workloads'`,
    ),
  );

/** The program never sees these values, so it can neither rename nor insert them. */
function vaultProblems({
  path,
  app: { name, env = {}, secrets = {} },
}: AppEntry): readonly Problem[] {
  const referred = Object.values(env).flatMap((value) => referencesIn(String(value)));
  return Object.entries(secrets).flatMap(([variable, source]) => {
    if (isFromVault(source) && referred.includes(variable)) {
      const message = `expected no reference to a secret from Vault beside 'workloads: external', got $(${variable})`;
      return appProblem(
        path,
        "env",
        message,
        "move that variable to your manifests, and remove it",
      );
    }
    if (!("vault" in source) || source.vault === variable) return [];
    const message = `expected the key ${variable}, got ${formatValue(source.vault)}; external pods read the Secret '${name}', which has the keys of Vault`;
    return appProblem(
      path,
      `secrets.${variable}`,
      message,
      "give the variable and the key in Vault the same name",
    );
  });
}

/** Each key of an entry without pods has an effect. */
export const externalApps: Check = (settings) =>
  appsOf(settings).flatMap((entry) => {
    const { path, app } = entry;
    if (isExternal(app)) return [...unusedKeys(entry), ...vaultProblems(entry)];
    if (app.selector === undefined) return [];
    const message = "expected no selector for pods of the program, got one";
    return appProblem(path, "selector", message, "remove 'selector', or add 'workloads: external'");
  });
