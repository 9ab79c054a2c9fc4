import { scriptFile } from "../../../config/kubernetes/scriptFile";
import { managedScopes, peoplePath, prefix, signingKey } from "./blueprint";
import { defaults } from "./flows";

const api = scriptFile(__dirname, "api.py");

/** What the blueprint refers to, as queries of the API. */
const prerequisites = [
  ...[defaults.authentication, defaults.authorization, defaults.invalidation].map((slug) => [
    "/flows/instances/",
    { slug },
  ]),
  ...[defaults.identification, defaults.password, defaults.prompt, defaults.write].map((name) => [
    "/stages/all/",
    { name },
  ]),
  ...managedScopes.map((managed) => ["/propertymappings/provider/scope/", { managed }]),
  ["/core/brands/", { default: "true" }],
];

/** Its arguments are the directory of the blueprint, and the seconds to wait for Authentik. */
export const applyScript = `${api}\n${scriptFile(__dirname, "apply.py", {
  NAMES: JSON.stringify([peoplePath, `${peoplePath}-removed`, prefix, signingKey]),
  PREREQUISITES: JSON.stringify(prerequisites),
})}`;

/** A script for the user in its argument. `steps` is indented once. */
const forUser = (steps: string): string => String.raw`${api}
try:
    user = next((one for one in listed("/core/users/", username=sys.argv[1]) if one["is_active"]), None)
    if not user:
        sys.exit(f"username: expected an active user of Authentik, got {json.dumps(sys.argv[1])}. Fix: add the person to hybrid:login.people, and run 'hybrid up'")
${steps}
except Failure as failure:
    sys.exit(f"hybrid:login: {str(failure)[:500]}. Fix: run 'hybrid up'; if it fails, see docs/login.md#when-the-blueprint-fails")
`;

/** Prints the path and query of a link that sets the password. Authentik would extend an earlier link. */
export const linkScript = forUser(`
    for token in listed("/core/tokens/", user__username=user["username"]):
        if token["identifier"].startswith((user["uid"] + "-password-reset", "ak-email-stage-")):
            delete(f"/core/tokens/{token['identifier']}/")
    link = call("POST", f"/core/users/{user['pk']}/recovery/", {"token_duration": "hours=24"})["link"]
    parts = urllib.parse.urlsplit(link)
    print(parts.path + "?" + parts.query)`);

/** Deletes the second factors, and prints their number. A lost device can have a session too. */
export const resetFactorScript = forUser(`
    factors = factors_of(user)
    for factor in factors:
        kind = factor["type"].split(".")[1].lower().removesuffix("device")
        call("DELETE", f"/authenticators/admin/{kind}/{factor['pk']}/")
    log_out(user)
    print(len(factors))`);
