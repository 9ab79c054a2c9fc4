import { editFix, entryEditFix, settingFix } from "../../../config/problems/fix";
import { nearest } from "../../../base/nearest";
import { formatValue, type Problem } from "../../../config/problems/problem";
import type { CoreSettings } from "../../../config/sections/settings";
import { appLoginsOf, type Client } from "./clients";
import type { LoginSettings, Person } from "./schema";

/* Compares the groups of people with those that something admits. Only with Authentik are the people known. */

export const groupsOf = ({ groups }: Person, { userGroup }: LoginSettings): readonly string[] =>
  groups ?? [userGroup];

const groupsOfPeople = (own: LoginSettings): readonly string[] =>
  own.people.flatMap((person) => groupsOf(person, own));

/** Warns if nobody is in a group that the stack file names at `path`. The administrators have their own warning. */
export function emptyGroup(path: string, group: string, own: LoginSettings): readonly Problem[] {
  const known = [own.adminGroup, ...groupsOfPeople(own)];
  if (own.provider !== undefined || known.includes(group)) return [];
  const meant = nearest(group, known);
  const add = `add ${formatValue(group)} to 'groups' of a person in hybrid:login.people`;
  return [
    {
      path,
      message: `expected a group with members, got ${formatValue(group)}, which no person has`,
      ...editFix(meant === undefined ? add : `write ${formatValue(meant)}, or ${add}`),
    },
  ];
}

function noAdministrator(own: LoginSettings): readonly Problem[] {
  if (groupsOfPeople(own).includes(own.adminGroup)) return [];
  const group = formatValue(own.adminGroup);
  return [
    {
      path: "login.people",
      message: `expected a person in the group ${group}, got none; only akadmin is an administrator`,
      ...editFix(`give your own entry of 'people' the key groups: [${group}]`),
    },
  ];
}

function personWarnings(
  own: LoginSettings,
  clients: readonly Client[],
  person: Person,
  path: string,
): readonly Problem[] {
  // Users can precede the first application.
  const awaited = clients.some(({ login }) => login.clientId.startsWith("app-"))
    ? []
    : [own.userGroup];
  const admitted = [
    ...new Set([own.adminGroup, ...awaited, ...clients.flatMap((client) => client.groups)]),
  ];
  const known = [...admitted, own.userGroup];
  const groups = groupsOf(person, own);
  const isAdmitted = groups.some((group) => admitted.includes(group));
  const misspelt = groups.flatMap((group, index): readonly Problem[] => {
    if (known.includes(group)) return [];
    const at = `${path}[${index}]`;
    const message = `expected a group that something admits, got ${formatValue(group)}`;
    const words = group.split(/[\s;]+/);
    if (words.every((word) => known.includes(word))) {
      return [
        {
          path: at,
          message,
          ...entryEditFix(`separate the groups by commas: ${words.join(", ")}`),
        },
      ];
    }
    // An application can read further groups from the token, so only a different case counts then.
    const meant = isAdmitted
      ? known.find((name) => name.toLowerCase() === group.toLowerCase())
      : nearest(group, [own.adminGroup, own.userGroup]);
    return meant === undefined ? [] : [{ path: at, message, ...settingFix(at, meant) }];
  });
  if (isAdmitted || misspelt.length > 0) return misspelt;
  const others = admitted.filter((group) => group !== own.adminGroup).map(formatValue);
  const admit = "name one of the person's groups in 'login.groups' of an application";
  return [
    {
      path,
      message: `expected a group that something admits, got ${formatValue(groups)}; ${person.username} can log in nowhere`,
      ...editFix(
        others.length === 0 ? admit : `add ${others.join(" or ")} to 'groups', or ${admit}`,
      ),
    },
  ];
}

export function groupWarnings(
  own: LoginSettings,
  core: CoreSettings,
  clients: readonly Client[],
): readonly Problem[] {
  if (own.provider !== undefined) return [];
  const { proxy } = core.inference;
  const hasModels = clients.some(({ login }) => login.clientId === "inference");
  const ofModels = hasModels && proxy.kind === "oauth2-proxy" ? proxy.adminGroup : undefined;
  return [
    ...noAdministrator(own),
    ...appLoginsOf(core).flatMap(({ path, groups = [] }) =>
      groups.flatMap((group) => emptyGroup(`${path}.login.groups`, group, own)),
    ),
    ...(own.kubectl.enabled ? own.kubectl.roles : []).flatMap(({ group }, index) =>
      emptyGroup(`login.kubectl.roles[${index}].group`, group, own),
    ),
    ...(ofModels === undefined ? [] : emptyGroup("inference.proxy.adminGroup", ofModels, own)),
    ...own.people.flatMap((person, index) =>
      personWarnings(own, clients, person, `login.people[${index}].groups`),
    ),
  ];
}
