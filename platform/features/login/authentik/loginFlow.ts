import type { LoginSettings } from "../schema";
import { type Entry, find, isMember, keyOf } from "./entries";
import { defaults, stageIf } from "./flows";

/*
 * What we add to Authentik's own login flow. A flow of our own would leave that one open. Its stages are
 * identification (10), password (20), a second factor if the person has one (30), and the session (100).
 */

const wrongPasswords = { limit: 10, minutes: 5 } as const;

/** The group of `akadmin`. */
export const builtInAdministrators = "authentik Admins";

/** Who needs a second factor: everyone, or the members of these groups. */
export function secondFactorGroups(own: LoginSettings): "everyone" | readonly string[] {
  const { secondFactor = "admins", adminGroup, kubectl } = own;
  if (secondFactor !== "admins") return secondFactor === "everyone" ? secondFactor : [];
  // These roles read the Secrets of all namespaces.
  const roles = kubectl.roles.filter(({ role, apps }) => role !== "view" && apps === undefined);
  const ofRoles = kubectl.enabled ? roles.map(({ group }) => group) : [];
  return [...new Set([adminGroup, builtInAdministrators, ...ofRoles])];
}

/**
 * It counts by person, because an attacker can have many addresses. An address of an earlier login has
 * its own count, so that strangers do not lock the person out. Authentik's reputation would lock for a day.
 */
const countFailures = `from datetime import datetime, timedelta, timezone
from authentik.events.models import Event
name, address = request.user.username, str(ak_client_ip)
since = datetime.now(timezone.utc) - timedelta(minutes=${wrongPasswords.minutes})
failures = Event.objects.filter(action="login_failed", context__username=name, created__gte=since)
if Event.objects.filter(action="login", user__username=name, client_ip=address).exists():
    failures = failures.filter(client_ip=address)
is_paused = failures.count() >= ${wrongPasswords.limit}`;

const pause: readonly Entry[] = [
  {
    model: "authentik_stages_deny.denystage",
    id: "pause",
    identifiers: { name: "hybrid-pause" },
    attrs: {
      deny_message: `Too many failed logins. Try again in ${wrongPasswords.minutes} minutes.`,
    },
  },
  ...stageIf(15, keyOf("pause"), {
    name: "pause",
    expression: `${countFailures}\nreturn is_paused`,
    runsOnError: false,
  }),
  // A page that is already open takes any number of passwords. Without a person, the stage ends the login before it
  // checks one. The result is that of Authentik's own policy there: only a passkey replaces the password.
  ...stageIf(20, find("authentik_stages_password.passwordstage", "name", defaults.password), {
    name: "password",
    expression: `${countFailures}
flow = request.context["flow_plan"].context
if is_paused:
    flow.pop("pending_user", None)
return not hasattr(flow.get("pending_user"), "backend")`,
    runsOnError: true,
  }),
];

/** It is always bound, because an object outlives its entry. */
function enrolment(groups: ReturnType<typeof secondFactorGroups>): readonly Entry[] {
  const isRequired = groups === "everyone" ? "True" : isMember(groups) || "False";
  return [
    {
      model: "authentik_stages_authenticator_webauthn.authenticatorwebauthnstage",
      id: "passkey",
      identifiers: { name: "hybrid-passkey" },
      attrs: { friendly_name: "Passkey or security key" },
    },
    {
      model: "authentik_stages_authenticator_totp.authenticatortotpstage",
      id: "code",
      identifiers: { name: "hybrid-code" },
      attrs: { friendly_name: "Code from an authenticator app", digits: "6" },
    },
    {
      model: "authentik_stages_authenticator_validate.authenticatorvalidatestage",
      id: "second factor",
      identifiers: { name: "hybrid-second-factor" },
      attrs: {
        device_classes: ["webauthn", "totp", "static"],
        not_configured_action: "configure",
        configuration_stages: [keyOf("passkey"), keyOf("code")],
      },
    },
    ...stageIf(35, keyOf("second factor"), {
      name: "second-factor",
      expression: `flow = request.context
if flow.get("auth_method") == "auth_webauthn_pwl" or flow.get("auth_method_args", {}).get("mfa_devices"):
    return False
return ${isRequired}`,
      runsOnError: groups.length > 0,
    }),
  ];
}

/** A pause after wrong passwords, and the second factor. */
export const loginFlow = (own: LoginSettings): readonly Entry[] => [
  ...pause,
  ...enrolment(secondFactorGroups(own)),
];
